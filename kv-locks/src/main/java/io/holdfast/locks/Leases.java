package io.holdfast.locks;

import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.internal.Closing;
import io.holdfast.kv.internal.LockLayout;
import io.holdfast.locks.internal.lease.LeaseClient;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

/**
 * The entry point for leases and group membership in one bucket. Create one per process and close
 * it at shutdown. Thread-safe. Futures complete on the scheduler's threads.
 *
 * <pre>{@code
 * try (Leases leases = Leases.on(store);
 *     Lease lease = leases.grant(Duration.ofSeconds(10))) {
 *   lease.keepAlive();
 *   lease.put("uploads.42", Bytes.utf8("in progress")); // Removed when the lease ends.
 *   awaitShutdown();
 * }
 * }</pre>
 *
 * <p>A store without owned keys and transactions, such as plain NATS, supports only groups.
 */
public interface Leases extends AutoCloseable {
  /** The default bucket name. */
  String BUCKET = LockLayout.LEASES_BUCKET;

  /**
   * Creates a client with default options and its own scheduler.
   *
   * @param store the store that keeps the leases
   * @return a client, which the caller must close
   */
  static Leases on(KeyValueStore store) {
    return on(store, options -> options);
  }

  /**
   * Creates a client with its own scheduler.
   *
   * @param store the store that keeps the leases
   * @param adjust customizes the default options
   * @return a client, which the caller must close
   */
  static Leases on(KeyValueStore store, UnaryOperator<LocksOptions> adjust) {
    var threads = new DefaultScheduler();
    return Closing.onFailure(
        threads::close,
        () ->
            new LeaseClient(
                store, adjust.apply(LocksOptions.on(threads.scheduler())), threads::close));
  }

  /**
   * Creates a client that uses the scheduler of {@code options}.
   *
   * @param store the store that keeps the leases
   * @param options the client's options
   * @return a client, which the caller must close
   */
  static Leases on(KeyValueStore store, LocksOptions options) {
    return new LeaseClient(store, options, () -> {});
  }

  /**
   * Grants a lease. It is not renewed until you call {@link Lease#keepAlive} or {@link
   * Lease#renew}. Cancelling the future revokes it. A lease that has expired by the time the store
   * confirms it is requested once more.
   *
   * @param ttl how long the lease lasts after its request and after each renewal, 100 ms to one day
   * @return a future with the lease; fails if the store stays unreachable for about {@code ttl} or
   *     {@link LocksOptions#leaseTtl()}, whichever is shorter
   * @throws io.holdfast.kv.InvalidArgumentException if {@code ttl} is out of range, or the store
   *     supports only groups
   */
  CompletableFuture<Lease> grantAsync(Duration ttl);

  /**
   * Calls {@link #grantAsync} and waits for the result.
   *
   * @param ttl how long the lease lasts after its request and after each renewal
   * @return the lease
   * @throws InterruptedException if interrupted while waiting; the lease is revoked
   */
  Lease grant(Duration ttl) throws InterruptedException;

  /**
   * Returns a group, without contacting the store.
   *
   * @param name a name as for {@link Locks#mutex}
   * @return the group
   * @throws io.holdfast.kv.InvalidArgumentException if the name is empty or too long
   */
  Group group(String name);

  /**
   * Revokes all leases of this client, leaves its groups and stops its observations.
   *
   * @return a future that completes when the store confirms this or retries are exhausted
   */
  CompletableFuture<Void> closeAsync();

  /**
   * Closes the client as {@link #closeAsync} does, waiting at most {@link
   * LocksOptions#closeTimeout}, even on an interrupted thread. Idempotent.
   */
  @Override
  void close();
}
