package io.holdfast.locks;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.LeaseRef;
import io.holdfast.kv.Waiting;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * A lease with a TTL. When it expires or is revoked, the store removes it and its keys atomically.
 * A lease that has ended is never renewed. Thread-safe.
 *
 * <p>The lease is lost at its <em>local deadline</em>: the time at which the last confirmed renewal
 * was sent, plus the TTL, minus the {@linkplain LocksOptions#safetyMargin(double) safety margin}.
 * Its holder therefore considers it lost before the store expires it.
 */
public interface Lease extends AutoCloseable {
  /**
   * Returns the identity of the lease, for {@link io.holdfast.kv.WriteOptions#ownedBy} and {@link
   * io.holdfast.kv.Condition.LeaseAlive} in the lease's bucket.
   *
   * @return a reference that is never reused
   */
  LeaseRef ref();

  /**
   * Returns the time until the local deadline, without contacting the store.
   *
   * @return the time; zero if the lease has ended, and less any machine suspend since the last
   *     renewal
   */
  Duration safeFor();

  /** Renews the lease in the background, every third of its TTL, until it ends. Idempotent. */
  void keepAlive();

  /**
   * Renews the lease once. This takes one request, however many keys are attached.
   *
   * @return a future that completes when the deadline has been extended; fails with {@link
   *     io.holdfast.kv.LeaseGoneException} if the lease ends first, or {@link
   *     io.holdfast.kv.IndeterminateException} if retries for {@link LocksOptions#leaseTtl()} fail
   */
  CompletableFuture<Void> renewAsync();

  /**
   * Calls {@link #renewAsync} and waits for the result.
   *
   * @throws InterruptedException if interrupted while waiting
   */
  default void renew() throws InterruptedException {
    Waiting.on(renewAsync());
  }

  /**
   * Writes a key in the lease's bucket and attaches it to the lease. A later write of the key
   * without this lease detaches it.
   *
   * @param key any key that does not start with {@code lease.} or {@code member.}
   * @param value the value
   * @return a future with the revision; fails with {@link io.holdfast.kv.LeaseGoneException} if the
   *     lease has ended, and otherwise as {@link io.holdfast.kv.Bucket#putAsync} does
   * @throws io.holdfast.kv.InvalidArgumentException if the key is invalid
   */
  CompletableFuture<Long> putAsync(String key, Bytes value);

  /**
   * Calls {@link #putAsync} and waits for the result.
   *
   * @param key the key
   * @param value the value
   * @return the revision
   * @throws InterruptedException if interrupted while waiting
   */
  default long put(String key, Bytes value) throws InterruptedException {
    return Waiting.on(putAsync(key, value));
  }

  /**
   * Registers a listener that is called once, on a scheduler thread, when the lease is lost or if
   * it already is. It is not called after {@link #revoke} or {@link #close}. A lease that someone
   * else deletes is found lost at its next renewal or write.
   *
   * @param listener receives the reason; its exceptions are logged
   */
  void onLost(Consumer<LossReason> listener);

  /**
   * Ends the lease and removes its keys. {@link #safeFor} is zero when this method returns.
   * Idempotent.
   *
   * @return a future that completes when the keys are gone; fails if the store stays unreachable,
   *     in which case the lease expires
   */
  CompletableFuture<Void> revokeAsync();

  /**
   * Calls {@link #revokeAsync} and waits for the result.
   *
   * @throws InterruptedException if interrupted while waiting
   */
  default void revoke() throws InterruptedException {
    Waiting.on(revokeAsync());
  }

  /**
   * Revokes the lease, waiting at most {@link LocksOptions#closeTimeout}, even on an interrupted
   * thread. Failures are logged. Idempotent.
   */
  @Override
  void close();
}
