package io.holdfast.shedlock;

import io.holdfast.kv.FencingToken;
import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.internal.Closing;
import io.holdfast.kv.time.Scheduler;
import io.holdfast.kv.time.ThreadScheduler;
import io.holdfast.locks.DrainReport;
import io.holdfast.locks.Locks;
import io.holdfast.locks.LocksOptions;
import io.holdfast.locks.MutexHandle;
import io.holdfast.locks.internal.hold.ClosingClient;
import io.holdfast.locks.internal.hold.HoldWork;
import io.holdfast.locks.internal.namespace.NameCollisions;
import io.holdfast.locks.internal.namespace.Namespace;
import java.time.Duration;
import java.util.Optional;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.support.LockException;

/**
 * A ShedLock provider backed by a Holdfast store. Thread-safe; create one per process and close it
 * on shutdown, after a {@link #drain} if tasks can be long.
 *
 * <p>Durations count from when the lock is granted:
 *
 * <ul>
 *   <li><b>{@code lockAtLeastFor}</b>: no other task gets the lock during this time, even if the
 *       holder finishes early or crashes. The store enforces it on its own clock.
 *   <li><b>{@code lockAtMostFor}</b>: a task that runs longer loses the lock, and another task may
 *       start. The holder's process enforces it on its monotonic clock.
 *   <li>In between, the lock is held until the task ends or its process fails to renew its lease
 *       for {@link LocksOptions#leaseTtl} (10 seconds by default) because it crashed, hung or lost
 *       its connection. A crashed process's lock is thus freed long before {@code lockAtMostFor}. A
 *       disconnected task may still be running; if that is harmful, use {@link #currentToken} or
 *       set {@code lockAtLeastFor} to the task's maximum duration.
 * </ul>
 *
 * <p>Wall clocks are not used, so clock skew is harmless. Unlocking a lost lock does not affect its
 * new holder.
 *
 * <p>Each lock is the {@link Locks#mutex} of the same name, after the namespace if there is one, so
 * a task does not start while other code or {@code holdfast lock} holds it. {@code lockAtLeastFor}
 * applies only between ShedLock tasks.
 */
public final class HoldfastLockProvider implements ExtensibleLockProvider, AutoCloseable {
  private final Locks locks;
  private final Namespace namespace;
  private final NameCollisions collisions;
  private final MinimumHoldTimes minimumHoldTimes;
  private final Scheduler scheduler;
  private final Runnable afterClose;

  private HoldfastLockProvider(
      KeyValueStore store, LocksOptions options, Namespace namespace, Runnable afterClose) {
    this.namespace = namespace;
    this.collisions = new NameCollisions(store, options);
    this.locks = Locks.on(store, options);
    this.minimumHoldTimes = new MinimumHoldTimes(store, options.bucket(), collisions);
    this.scheduler = options.scheduler();
    this.afterClose = afterClose;
  }

  /**
   * Creates a provider with default options and its own threads.
   *
   * @param store the store that holds the locks
   * @return the provider
   */
  public static HoldfastLockProvider on(KeyValueStore store) {
    var threads = ThreadScheduler.create("holdfast-shedlock");
    return Closing.onFailure(
        threads::close,
        () ->
            new HoldfastLockProvider(
                store, LocksOptions.on(threads), Namespace.NONE, threads::close));
  }

  /**
   * Creates a provider on the caller's scheduler.
   *
   * @param store the store that holds the locks
   * @param options the lock options, including the scheduler
   * @return the provider
   */
  public static HoldfastLockProvider on(KeyValueStore store, LocksOptions options) {
    return new HoldfastLockProvider(store, options, Namespace.NONE, () -> {});
  }

  /**
   * Creates a provider whose task names do not collide with those of other applications. The lock
   * of a task is the mutex {@code namespace/name}, so all instances of the application must use the
   * same namespace.
   *
   * @param store the store that holds the locks
   * @param options the lock options, including the scheduler
   * @param namespace usually the application's name; empty for none
   * @return the provider
   * @throws io.holdfast.kv.InvalidArgumentException unless the namespace has at most 64 letters,
   *     digits, spaces and the characters {@code _ . : -}
   */
  public static HoldfastLockProvider on(
      KeyValueStore store, LocksOptions options, String namespace) {
    return new HoldfastLockProvider(store, options, new Namespace(namespace), () -> {});
  }

  /**
   * Returns the fencing token of the current thread's task, or of the innermost task if they are
   * nested. Send it with each write so that the resource can reject a task that has lost its lock.
   * The token does not change when the lock is extended or lost.
   *
   * @return a token greater than that of every earlier task under the same lock
   * @throws IllegalStateException if this thread is not running a task under a Holdfast lock; a
   *     task must pass the token to other threads itself
   */
  public static FencingToken currentToken() {
    return ThreadTasks.innermost()
        .map(TaskHold::token)
        .orElseThrow(
            () ->
                new IllegalStateException(
                    "thread '"
                        + Thread.currentThread().getName()
                        + "' is not running a task under a Holdfast lock"));
  }

  /**
   * Acquires the lock if it is free and the previous {@code lockAtLeastFor} has elapsed. Waits only
   * for the store: up to {@link LocksOptions#leaseTtl} for the lock, and one request timeout for
   * each later step.
   *
   * @param configuration the lock's name and durations
   * @return the lock, or empty if it is taken
   * @throws LockException if the store is unreachable or rejects the request, in which case the
   *     task does not run; after a lost reply, it may stay blocked for {@code lockAtLeastFor}
   */
  @Override
  public Optional<SimpleLock> lock(LockConfiguration configuration) {
    try {
      String name = namespace.lockName(configuration.getName());
      var held = locks.mutex(name).tryAcquire();
      if (held.isEmpty()) {
        collisions.checkHolder(name);
        return Optional.empty();
      }
      return begin(held.get(), configuration);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new LockException(
          "interrupted while acquiring lock '" + configuration.getName() + "'", e);
    } catch (HoldfastException e) {
      throw new LockException(
          "lock '" + configuration.getName() + "' could not be acquired: " + e.getMessage(), e);
    }
  }

  private Optional<SimpleLock> begin(MutexHandle held, LockConfiguration configuration)
      throws InterruptedException {
    boolean begun = false;
    try {
      if (!minimumHoldTimes.begin(held, configuration.getLockAtLeastFor())) {
        return Optional.empty();
      }
      HoldWork.of(held).begin();
      var hold = new TaskHold(held, minimumHoldTimes, scheduler, configuration.getLockAtMostFor());
      ThreadTasks.add(hold);
      begun = true;
      return Optional.of(new TaskLock(hold));
    } finally {
      if (!begun) {
        held.close();
      }
    }
  }

  /**
   * Shuts down gracefully: fails new calls of {@link #lock}, renews the locks of running tasks
   * until they end, and closes the provider. A task that does not end in time keeps its lock until
   * it ends or its lease expires.
   *
   * <p>Do not call it on the only thread of the scheduler, which could then renew no lock.
   *
   * @param timeout the maximum time to wait for the tasks; the store may take {@link
   *     LocksOptions#closeTimeout} more
   * @return the locks that were not unlocked in time
   * @throws InterruptedException if interrupted while waiting
   * @throws io.holdfast.kv.InvalidArgumentException if {@code timeout} is negative
   * @throws io.holdfast.kv.UnavailableException if the scheduler runs no tasks
   */
  public DrainReport drain(Duration timeout) throws InterruptedException {
    DrainReport report = ((ClosingClient) locks).drainBounded(timeout);
    afterClose.run();
    return report;
  }

  /**
   * Stops renewing the locks, and waits at most {@link LocksOptions#closeTimeout} for running
   * tasks. Each lock stays taken until its task ends or its lease expires, except that the locks
   * that the calling thread took are released. Idempotent.
   */
  @Override
  public void close() {
    ThreadTasks.forEach(hold -> hold.releaseOnClose(minimumHoldTimes));
    locks.close();
    afterClose.run();
  }
}
