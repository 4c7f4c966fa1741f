package io.holdfast.locks;

import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.internal.Closing;
import io.holdfast.kv.internal.LockLayout;
import io.holdfast.locks.internal.client.LockClient;
import io.holdfast.locks.internal.flow.WaitLimits;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * The entry point for distributed locks. Create one per process and close it at shutdown.
 * Thread-safe.
 *
 * <pre>{@code
 * try (Locks locks = Locks.on(store)) {
 *   try (MutexHandle held = locks.mutex("invoice/42").acquire(Duration.ofSeconds(10))) {
 *     pay(42, held.token());
 *   }
 *   awaitShutdown();
 *   locks.drain(Duration.ofSeconds(20)); // Lets the holders on other threads finish.
 * }
 * }</pre>
 *
 * <p>The store usually comes from {@code RemoteStore.connect}, in {@code kv-net}. Close it last.
 *
 * <p>One {@linkplain #lease lease} keeps all holds and waiters of a client alive. It is created on
 * first use and renewed in the background. If it is lost, all holds are lost, and the next acquire
 * creates a new lease. Futures complete on the scheduler's threads.
 *
 * <p>A store without owned keys and transactions, such as plain NATS, supports only mutexes. There,
 * each hold and waiter has its own lease, FIFO order is approximate, and {@link Mutex#atLeast} is
 * unavailable; see {@code docs/reference/locks.md}.
 *
 * <p>A missing bucket is created again. Callbacks have the context class loader of the thread that
 * created the client, and inherit no thread-locals. The client's threads end when it closes, and
 * {@link #close} waits for the release even on an interrupted thread.
 */
public interface Locks extends AutoCloseable {
  /**
   * The maximum number of waiters for one lock, across all clients. Further callers fail with
   * {@link io.holdfast.kv.OverloadedException}.
   */
  int MAX_WAITERS = WaitLimits.MAX_WAITERS;

  /**
   * The maximum number of waiting calls of one client, across all locks. Further callers fail with
   * {@link io.holdfast.kv.OverloadedException}.
   */
  int MAX_PENDING_CALLS = WaitLimits.MAX_PENDING_CALLS;

  /** The default bucket name. */
  String BUCKET = LockLayout.LOCKS_BUCKET;

  /**
   * Creates a client with default options and its own scheduler.
   *
   * @param store the store that keeps the locks
   * @return a client, which the caller must close
   */
  static Locks on(KeyValueStore store) {
    return on(store, options -> options);
  }

  /**
   * Creates a client with its own scheduler.
   *
   * @param store the store that keeps the locks
   * @param adjust customizes the default options
   * @return a client, which the caller must close
   */
  static Locks on(KeyValueStore store, UnaryOperator<LocksOptions> adjust) {
    var threads = new DefaultScheduler();
    return Closing.onFailure(
        threads::close,
        () ->
            new LockClient(
                store, adjust.apply(LocksOptions.on(threads.scheduler())), threads::close));
  }

  /**
   * Creates a client that uses the scheduler of {@code options}.
   *
   * @param store the store that keeps the locks
   * @param options the client's options
   * @return a client, which the caller must close
   */
  static Locks on(KeyValueStore store, LocksOptions options) {
    return new LockClient(store, options, () -> {});
  }

  /**
   * Returns a mutex, without contacting the store.
   *
   * @param name any text of 1 to 146 UTF-8 bytes. The exact limit is 440 bytes after escaping:
   *     ASCII letters, digits, {@code -}, {@code _} and {@code /} count as one, and other bytes as
   *     three.
   * @return the mutex
   * @throws io.holdfast.kv.InvalidArgumentException if the name is empty or too long
   */
  Mutex mutex(String name);

  /**
   * Returns a group of mutexes that are acquired together, without contacting the store.
   *
   * @param names 1 to {@value MultiLock#MAX_NAMES} mutex names in any order; duplicates are ignored
   * @return the multi-lock
   * @throws io.holdfast.kv.InvalidArgumentException if a name or the number of names is invalid, or
   *     the store supports only mutexes
   */
  MultiLock multiLock(String... names);

  /**
   * Returns a read-write lock, without contacting the store. It is independent of a mutex with the
   * same name.
   *
   * @param name a name as for {@link #mutex}
   * @return the read-write lock
   * @throws io.holdfast.kv.InvalidArgumentException if the name is invalid, or the store supports
   *     only mutexes
   */
  ReadWriteLock readWriteLock(String name);

  /**
   * Returns a semaphore, without contacting the store.
   *
   * @param name a name as for {@link #mutex}
   * @param permits 1 to {@value Semaphore#MAX_PERMITS}; the same for all callers, unless they use
   *     {@link Semaphore#allowingOtherSizes}
   * @return the semaphore
   * @throws io.holdfast.kv.InvalidArgumentException if an argument is invalid, or the store
   *     supports only mutexes
   */
  Semaphore semaphore(String name, int permits);

  /**
   * Returns a countdown latch, without contacting the store.
   *
   * @param name a name as for {@link #mutex}
   * @param count the initial count, 1 to {@value Latch#MAX_COUNT}, the same for all callers
   * @return the latch
   * @throws io.holdfast.kv.InvalidArgumentException if an argument is invalid, or the store
   *     supports only mutexes
   */
  Latch latch(String name, int count);

  /**
   * Returns a barrier, without contacting the store.
   *
   * @param name a name as for {@link #mutex}
   * @param parties 1 to {@value CyclicBarrier#MAX_PARTIES}, the same for all callers
   * @return the barrier
   * @throws io.holdfast.kv.InvalidArgumentException if an argument is invalid, or the store
   *     supports only mutexes
   */
  CyclicBarrier cyclicBarrier(String name, int parties);

  /**
   * Reads the holder and waiters of a mutex at one revision.
   *
   * @param name the mutex name
   * @return a future with the status; fails with {@link io.holdfast.kv.UnavailableException} if the
   *     store is unreachable
   */
  CompletableFuture<LockStatus> statusAsync(String name);

  /**
   * Calls {@link #statusAsync} and waits for the result.
   *
   * @param name the mutex name
   * @return the holder and waiters
   * @throws InterruptedException if interrupted while waiting
   */
  default LockStatus status(String name) throws InterruptedException {
    return Waiting.on(statusAsync(name));
  }

  /**
   * Reads the holder of a mutex. Unlike {@link #statusAsync}, the cost does not depend on the
   * number of waiters.
   *
   * @param name the mutex name
   * @return a future with the holder, or empty if the mutex is free
   */
  CompletableFuture<Optional<LockStatus.Holder>> holderAsync(String name);

  /**
   * Calls {@link #holderAsync} and waits for the result.
   *
   * @param name the mutex name
   * @return the holder, or empty if the mutex is free
   * @throws InterruptedException if interrupted while waiting
   */
  default Optional<LockStatus.Holder> holder(String name) throws InterruptedException {
    return Waiting.on(holderAsync(name));
  }

  /**
   * Explains why a mutex is unavailable by following each holder to the lock that it waits for.
   * Detects deadlocks, also through read-write locks and semaphores. Reads all locks and waiters in
   * the bucket.
   *
   * @param name the mutex name
   * @return a future with the chain; fails as {@link #statusAsync} does
   */
  CompletableFuture<WaitChain> waitChainAsync(String name);

  /**
   * Calls {@link #waitChainAsync} and waits for the result.
   *
   * @param name the mutex name
   * @return the chain of holders
   * @throws InterruptedException if interrupted while waiting
   */
  default WaitChain waitChain(String name) throws InterruptedException {
    return Waiting.on(waitChainAsync(name));
  }

  /**
   * Returns the status of this client's lease, for health checks, without contacting the store. A
   * lost lease is reported until it is replaced.
   *
   * @return the status; empty before the first lease, and always on plain NATS
   */
  Optional<LeaseStatus> lease();

  /**
   * Registers a listener for the state of this client's current and future leases. It is called
   * sequentially, in order, on the scheduler's threads, and its exceptions are logged. It is never
   * called on plain NATS.
   *
   * @param listener receives the current state, if there is a lease, and then each change
   */
  void onLease(Consumer<HoldState> listener);

  /**
   * Reports whether the store is responding, without contacting it. While there is a hold or
   * waiter, the client sends a request at least every third of the lease TTL.
   *
   * @return the error if the store is unreachable, overloaded or closed; otherwise empty
   */
  Optional<Throwable> storeFailure();

  /**
   * Lists the mutexes that have a holder or a waiter. Reads all their keys.
   *
   * @return a future with the sorted names
   */
  CompletableFuture<List<String>> namesAsync();

  /**
   * Calls {@link #namesAsync} and waits for the result.
   *
   * @return the sorted names
   * @throws InterruptedException if interrupted while waiting
   */
  default List<String> names() throws InterruptedException {
    return Waiting.on(namesAsync());
  }

  /**
   * Reports the current holder of a mutex and each change, in token order. A slow observer may skip
   * holders, but always sees the latest.
   *
   * @param name the mutex name
   * @param observer receives the changes
   * @return a handle that stops the observation
   */
  Observation observe(String name, HolderObserver observer);

  /**
   * Forcibly releases a mutex and grants it to the first waiter. Intended for operators: the holder
   * is notified only afterwards, and until then only the fencing token protects the resource. Also
   * ends a {@linkplain Mutex#atLeast minimum hold time} or removes a {@linkplain
   * LockStatus.Grip#FOREIGN foreign entry}.
   *
   * @param name the mutex name
   * @param holder the holder returned by {@link #status}
   * @return a future with true if the holder was evicted, or false if its hold had already ended;
   *     fails with {@link io.holdfast.kv.UnavailableException} or {@link
   *     io.holdfast.kv.IndeterminateException} if the store does not reply within one lease TTL
   */
  CompletableFuture<Boolean> evictAsync(String name, LockStatus.Holder holder);

  /**
   * Calls {@link #evictAsync} and waits for the result.
   *
   * @param name the mutex name
   * @param holder the holder returned by {@link #status}
   * @return whether the holder was evicted
   * @throws InterruptedException if interrupted while waiting
   */
  default boolean evict(String name, LockStatus.Holder holder) throws InterruptedException {
    return Waiting.on(evictAsync(name, holder));
  }

  /**
   * Shuts down gracefully: fails pending and new acquire calls, waits for holds to be released, and
   * closes the client.
   *
   * <p>If the store is down, it ends within {@code longest} plus the longer of {@link
   * LocksOptions#leaseTtl} and {@link LocksOptions#closeTimeout}, and the lease expires.
   *
   * @param longest the maximum time to wait for releases
   * @return a future with the holds that were not released in time
   * @throws io.holdfast.kv.InvalidArgumentException if {@code longest} is negative
   */
  CompletableFuture<DrainReport> drainAsync(Duration longest);

  /**
   * Calls {@link #drainAsync} and waits for the result.
   *
   * @param longest the maximum time to wait for releases
   * @return the holds that were not released in time
   * @throws InterruptedException if interrupted while waiting
   */
  default DrainReport drain(Duration longest) throws InterruptedException {
    return Waiting.on(drainAsync(longest));
  }

  /**
   * Registers a JVM shutdown hook that {@linkplain #drain drains} this client, so that waiters need
   * not wait for its lease to expire. Holds that remain are logged.
   *
   * <p>Shutdown hooks run concurrently, so another hook may close the store or scheduler first. A
   * second call replaces the hook, and {@link #close} removes it.
   *
   * @param longest the maximum time to wait for releases; the hook may take {@link
   *     LocksOptions#closeTimeout} longer
   * @throws io.holdfast.kv.InvalidArgumentException if {@code longest} is negative
   * @throws IllegalStateException if the JVM is already shutting down; call {@link #drain} instead
   */
  void drainOnShutdown(Duration longest);

  /**
   * Closes the client. Pending calls fail, holds end with {@link LossReason.Closed}, and deleting
   * the lease removes them all from the store atomically.
   *
   * <p>The lock of a running {@link Mutex#whileHeld} task, or of a handle that another thread has
   * acquired, stays taken until it is released or the lease expires, and that of a cancelled {@link
   * Mutex#whileHeldAsync} stage until the lease expires. A warning names such locks. To let tasks
   * finish, call {@link #drain} first.
   *
   * @return a future that completes when the store confirms the deletion or retries are exhausted
   */
  CompletableFuture<Void> closeAsync();

  /**
   * Closes the client as {@link #closeAsync} does, waiting at most {@link
   * LocksOptions#closeTimeout}, even on an interrupted thread, whose interrupt status stays set.
   * Within that time, it also waits for running tasks to stop, and hands their locks over.
   * Idempotent.
   */
  @Override
  void close();
}
