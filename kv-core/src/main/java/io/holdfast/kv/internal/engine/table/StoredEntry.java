package io.holdfast.kv.internal.engine.table;

import io.holdfast.kv.Entry;
import org.jspecify.annotations.Nullable;

/**
 * An entry with the additional fields that the state machine needs. Immutable. To save memory,
 * readers receive this object rather than a copy.
 */
public final class StoredEntry extends Entry {
  private final long leaseNanos;
  private final long birth;

  /**
   * Creates a stored entry.
   *
   * @param entry the content
   * @param like an entry with which to share equal attributes, or null
   * @param leaseNanos the lease time of the write or keep-alive, from which deadlines are measured
   * @param birth the revision at which the key was last created, which identifies a lease; 0 for
   *     markers and for older values exposed by the removal of a newer entry
   */
  public StoredEntry(Entry entry, @Nullable Entry like, long leaseNanos, long birth) {
    super(entry, like);
    this.leaseNanos = leaseNanos;
    this.birth = birth;
  }

  /** Returns the lease time of the write or last keep-alive, in nanoseconds. */
  public long leaseNanos() {
    return leaseNanos;
  }

  /**
   * Returns the creation revision that identifies this key as a lease, or 0 if it cannot be one.
   */
  public long birth() {
    return birth;
  }

  /** Returns whether this is a value rather than a marker. */
  public boolean isLive() {
    return !isMarker();
  }
}
