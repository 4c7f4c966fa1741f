package io.holdfast.locks;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.FencingToken;
import io.holdfast.kv.LeaseRef;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The holder and waiters of a mutex at one revision.
 *
 * @param name the lock name
 * @param holder the holder, or empty if the lock is free
 * @param waiters the waiters, in the order in which they will be served
 * @param revision the bucket revision at which the status was read
 */
public record LockStatus(
    String name, Optional<Holder> holder, List<Waiter> waiters, long revision) {
  /** Creates a status with an immutable copy of the list. */
  public LockStatus {
    waiters = List.copyOf(waiters);
  }

  /**
   * The holder of a lock.
   *
   * @param owner the client's owner label
   * @param host its host or container name, or an empty string if unknown
   * @param token the fencing token
   * @param value the value that the holder publishes, possibly empty
   * @param lease the lease that owns the entry, if any
   * @param since the store's timestamp of the grant
   * @param grip why the lock is unavailable
   * @param application its {@linkplain LocksOptions#application(String) application}, or an empty
   *     string
   * @param thread the name of the thread that requested the lock in a blocking call, or an empty
   *     string
   * @param trace the ID of the trace in which the lock was requested, or an empty string
   */
  public record Holder(
      String owner,
      String host,
      FencingToken token,
      Bytes value,
      Optional<LeaseRef> lease,
      Instant since,
      Grip grip,
      String application,
      String thread,
      String trace) {}

  /** The reason why a lock is unavailable. */
  public enum Grip {
    /** A client holds the lock. */
    HELD,
    /**
     * The lock was released, but its minimum hold time has not passed; see {@link Mutex#atLeast}.
     */
    RESTING,
    /**
     * The lock's key was not written by a lock client and has no lease. Delete the key or
     * {@linkplain Locks#evictAsync evict} the holder to free the lock.
     */
    FOREIGN
  }

  /**
   * A waiter in a lock's queue.
   *
   * @param owner the client's owner label
   * @param lease the lease that owns its ticket
   * @param since the store's timestamp of when it queued
   * @param value the value that it will publish as the holder, possibly empty
   */
  public record Waiter(String owner, LeaseRef lease, Instant since, Bytes value) {}
}
