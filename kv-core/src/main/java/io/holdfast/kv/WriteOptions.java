package io.holdfast.kv;

import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The TTL, owner and headers of a write. Immutable; start with {@link #DEFAULT}. */
public final class WriteOptions {
  /** No time to live, no owner, no headers. */
  public static final WriteOptions DEFAULT = new WriteOptions(Ttl.NONE, null, Headers.NONE);

  private final Ttl ttl;
  private final @Nullable LeaseRef owner;
  private final Headers headers;

  private WriteOptions(Ttl ttl, @Nullable LeaseRef owner, Headers headers) {
    this.ttl = ttl;
    this.owner = owner;
    this.headers = headers;
  }

  /**
   * Sets the TTL. A later write without a TTL clears it.
   *
   * @param newTtl the time to live, at least 1 ms
   * @return a copy with the new setting
   */
  public WriteOptions ttl(Duration newTtl) {
    return new WriteOptions(Ttl.of(newTtl), owner, headers);
  }

  /**
   * Attaches the key to a lease, so that the key is removed when the lease ends.
   *
   * @param lease the owner
   * @return a copy with the new setting
   */
  public WriteOptions ownedBy(LeaseRef lease) {
    return new WriteOptions(ttl, lease, headers);
  }

  /**
   * Sets the headers. A write with reserved {@link Headers} throws {@link
   * InvalidArgumentException}.
   *
   * @param newHeaders the headers to store
   * @return a copy with the new setting
   */
  public WriteOptions headers(Headers newHeaders) {
    return new WriteOptions(ttl, owner, newHeaders);
  }

  /** Returns the time to live. */
  public Ttl ttl() {
    return ttl;
  }

  /** Returns the owning lease, if any. */
  public Optional<LeaseRef> owner() {
    return Optional.ofNullable(owner);
  }

  /** Returns the headers. */
  public Headers headers() {
    return headers;
  }

  /**
   * Creates a put operation with these options.
   *
   * @param key the key
   * @param value the value to store
   * @return the operation
   */
  public Operation.Put put(String key, Bytes value) {
    return new Operation.Put(key, value, headers, ttl, owner, Operation.Rollup.NONE);
  }
}
