package io.holdfast.shedlock;

import io.holdfast.kv.FencingToken;
import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.internal.Closing;
import io.holdfast.kv.time.ThreadScheduler;
import io.holdfast.locks.DrainReport;
import io.holdfast.locks.Locks;
import io.holdfast.locks.LocksOptions;
import io.holdfast.locks.internal.hold.ClosingClient;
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
 *       start. Until then the lock stays taken even if its process crashes or is disconnected,
 *       unless you choose {@link ShedLockOptions#takeoverAfterLease}.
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
  private final ShedLockOptions tasks;
  private final TaskHold.Context context;
  private final Runnable afterClose;

  private HoldfastLockProvider(
      KeyValueStore store, LocksOptions options, ShedLockOptions tasks, Runnable afterClose) {
    this.tasks = tasks;
    this.locks = Locks.on(store, options);
    var keys = new TaskKeys(store, options.bucket());
    this.context = new TaskHold.Context(keys, options, tasks.isTakeoverAfterLease());
    this.afterClose = afterClose;
  }

  /**
   * Creates a provider with default options and its own threads.
   *
   * @param store the store that holds the locks
   * @return the provider
   */
  public static HoldfastLockProvider on(KeyValueStore store) {
    return on(store, ShedLockOptions.DEFAULT);
  }

  /**
   * Creates a provider with its own threads.
   *
   * @param store the store that holds the locks
   * @param tasks the options for ShedLock's tasks
   * @return the provider
   */
  public static HoldfastLockProvider on(KeyValueStore store, ShedLockOptions tasks) {
    var threads = ThreadScheduler.create("holdfast-shedlock");
    return Closing.onFailure(
        threads::close,
        () -> new HoldfastLockProvider(store, LocksOptions.on(threads), tasks, threads::close));
  }

  /**
   * Creates a provider on the caller's scheduler.
   *
   * @param store the store that holds the locks
   * @param options the lock options, including the scheduler
   * @return the provider
   */
  public static HoldfastLockProvider on(KeyValueStore store, LocksOptions options) {
    return on(store, options, ShedLockOptions.DEFAULT);
  }

  /**
   * Creates a provider on the caller's scheduler.
   *
   * @param store the store that holds the locks
   * @param options the lock options, including the scheduler
   * @param tasks the options for ShedLock's tasks
   * @return the provider
   */
  public static HoldfastLockProvider on(
      KeyValueStore store, LocksOptions options, ShedLockOptions tasks) {
    return new HoldfastLockProvider(store, options, tasks, () -> {});
  }

  /**
   * Creates a provider with a {@linkplain ShedLockOptions#namespace(String) namespace}.
   *
   * @param store the store that holds the locks
   * @param options the lock options, including the scheduler
   * @param namespace usually the application's name; empty for none
   * @return the provider
   */
  public static HoldfastLockProvider on(
      KeyValueStore store, LocksOptions options, String namespace) {
    return on(store, options, ShedLockOptions.DEFAULT.namespace(namespace));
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
        .orElseThrow(() ->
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
   *     task does not run
   */
  @Override
  public Optional<SimpleLock> lock(LockConfiguration configuration) {
    try {
      var held = locks.mutex(tasks.lockName(configuration.getName())).tryAcquire();
      if (held.isEmpty()) {
        return Optional.empty();
      }
      var hold =
          TaskHold.begin(
              context,
              held.get(),
              configuration.getLockAtMostFor(),
              configuration.getLockAtLeastFor());
      hold.ifPresent(ThreadTasks::add);
      return hold.map(TaskLock::new);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new LockException(
          "interrupted while acquiring lock '" + configuration.getName() + "'", e);
    } catch (HoldfastException e) {
      throw new LockException(
          "lock '" + configuration.getName() + "' could not be acquired: " + e.getMessage(), e);
    }
  }

  /**
   * Shuts down gracefully: fails new calls of {@link #lock}, renews the locks of running tasks
   * until they end, and closes the provider. A task that does not end in time keeps its lock until
   * it ends or reaches {@code lockAtMostFor}.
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
   * tasks. Each lock stays taken until its task ends or reaches {@code lockAtMostFor}, except that
   * the locks that the calling thread took are released. Idempotent.
   */
  @Override
  public void close() {
    ThreadTasks.forEach(hold -> hold.releaseOnClose(context));
    locks.close();
    afterClose.run();
  }
}
