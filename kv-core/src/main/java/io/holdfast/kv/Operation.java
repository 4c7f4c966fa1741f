package io.holdfast.kv;

import org.jspecify.annotations.Nullable;

/**
 * One step of a write. Each operation except {@link HandOver} consumes exactly one revision. The
 * bucket's history limit is applied after each step. Immutable.
 */
public sealed interface Operation {
  /** Returns the key to write. */
  String key();

  /** Returns the headers of the new entry. */
  Headers headers();

  /** Returns the TTL of the new entry. */
  Ttl ttl();

  /**
   * Writes a value.
   *
   * @param key the key
   * @param value the value to store
   * @param headers the headers of the new entry
   * @param ttl the TTL of the new entry
   * @param owner the owning lease, or null. The write is rejected unless the lease is alive, and
   *     the key is removed atomically when the lease ends
   * @param rollup the older entries to remove in the same step
   */
  record Put(
      String key, Bytes value, Headers headers, Ttl ttl, @Nullable LeaseRef owner, Rollup rollup)
      implements Operation {
    /**
     * Creates a put without headers, TTL or owner.
     *
     * @param key the key
     * @param value the value to store
     * @return the operation
     */
    public static Put of(String key, Bytes value) {
      return new Put(key, value, Headers.NONE, Ttl.NONE, null, Rollup.NONE);
    }

    /**
     * Attaches the key to a lease.
     *
     * @param lease the owner
     * @return a copy with the new setting
     */
    public Put ownedBy(LeaseRef lease) {
      return new Put(key, value, headers, ttl, lease, rollup);
    }

    /**
     * Sets the TTL.
     *
     * @param newTtl the TTL of the new entry
     * @return a copy with the new setting
     */
    public Put withTtl(Ttl newTtl) {
      return new Put(key, value, headers, newTtl, owner, rollup);
    }
  }

  /** Writes a delete marker and keeps the key's history. {@code ttl} applies to the marker. */
  record Delete(String key, Headers headers, Ttl ttl) implements Operation {
    /**
     * Creates a delete whose marker uses the bucket's TTL.
     *
     * @param key the key
     * @return the operation
     */
    public static Delete of(String key) {
      return new Delete(key, Headers.NONE, Ttl.NONE);
    }
  }

  /** Writes a purge marker and removes the key's history. {@code ttl} applies to the marker. */
  record Purge(String key, Headers headers, Ttl ttl) implements Operation {
    /**
     * Creates a purge whose marker uses the bucket's TTL.
     *
     * @param key the key
     * @return the operation
     */
    public static Purge of(String key) {
      return new Purge(key, Headers.NONE, Ttl.NONE);
    }
  }

  /**
   * Transfers a key to the first waiter: the oldest live, lease-owned entry under {@code queue} at
   * the start of the write. The waiter's value, headers and owner are written to {@code key}, and
   * its queue entry is deleted at the next revision.
   *
   * <p>If there is no waiter, {@code key} is purged, which consumes one revision instead of two.
   * This must therefore be the last operation of a write.
   *
   * @param key the key to transfer
   * @param queue the key prefix of the waiters
   * @param headers the headers of the waiter's delete marker
   * @param ttl the TTL of the waiter's delete marker
   * @param freedTtl the TTL of the purge marker written if there is no waiter
   */
  record HandOver(String key, String queue, Headers headers, Ttl ttl, Ttl freedTtl)
      implements Operation {}

  /** The older entries that a put removes, as in the {@code Nats-Rollup} header. */
  enum Rollup {
    /** Only entries beyond the history limit. */
    NONE,
    /** All older entries of the same key. */
    KEY,
    /** All older entries in the bucket. */
    BUCKET
  }
}
