package io.holdfast.junit;

import io.holdfast.junit.internal.IdleSkips;
import io.holdfast.junit.internal.ProcessStore;
import io.holdfast.junit.internal.SharedLog;
import io.holdfast.junit.internal.TestScheduler;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.internal.time.SkippingClock.Punctual;
import io.holdfast.kv.time.Clock;
import io.holdfast.kv.time.Scheduler;
import io.holdfast.locks.Locks;
import io.holdfast.locks.LocksOptions;
import io.holdfast.testkit.simulation.ClientScheduler;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * A simulated process that shares the test's store and clock, and can be paused while others
 * continue. Each parameter of this type is a separate process. Thread-safe.
 *
 * <pre>{@code
 * var first = a.locks().mutex("invoice/42").acquire(Duration.ofSeconds(10));
 * a.pause();
 * time.advance(Duration.ofMinutes(1));
 * var second = b.locks().mutex("invoice/42").acquire(Duration.ofSeconds(10));
 * a.resume(); // first is lost, second is held
 * }</pre>
 *
 * <p>To run another component in this process, give it the process's store and use the process as
 * its {@link Scheduler}: {@code Elections.on(a.store(), LocksOptions.on(a))}. A call that depends
 * on a paused process blocks until it resumes. The test's own threads are never paused.
 */
public final class HoldfastProcess implements Scheduler {
  private final TestScheduler scheduler;
  private final ClientScheduler process;
  private final ProcessStore connection;
  private final SimpleMeterRegistry meters = new SimpleMeterRegistry();
  private final KeyValueStore store;
  private final String lockBucket;
  private final Clock clock;
  private @Nullable Locks locks;
  private volatile boolean suspended;

  HoldfastProcess(String name, String lockBucket, TestScheduler scheduler, SharedLog log) {
    this.scheduler = scheduler;
    this.process = scheduler.process(name);
    this.lockBucket = lockBucket;
    this.clock = scheduler.skips().clockOf(process.clock());
    this.connection = log.connect(this, meters);
    this.store = connection.store();
  }

  /** {@return the test's store, accessed through this process's connection} */
  public KeyValueStore store() {
    return store;
  }

  ProcessStore connection() {
    return connection;
  }

  /**
   * {@return this process's lock client, which uses the bucket {@code locks} or, in a Spring test,
   * that of the beans}
   */
  public synchronized Locks locks() {
    if (locks == null) {
      locks = Locks.on(store, LocksOptions.on(this).owner(process.name()).bucket(lockBucket));
    }
    return locks;
  }

  /**
   * Pauses the process until {@link #resume}, like a long garbage collection, so its leases are not
   * renewed. To simulate a crash, never resume it. Does nothing if it is already paused.
   */
  public void pause() {
    process.pause();
  }

  /**
   * Pauses the process like a suspended virtual machine: its monotonic clock stops too, and only
   * the wall clock advances.
   */
  public void suspend() {
    suspended = true;
    process.suspend();
  }

  /**
   * Resumes the process and waits for its overdue tasks to run. Does nothing if it is running.
   *
   * @throws InterruptedException if interrupted while waiting
   */
  public void resume() throws InterruptedException {
    wake();
    scheduler.advance(Duration.ZERO);
  }

  /**
   * Drops the next write to a bucket. The caller immediately gets an {@link
   * io.holdfast.kv.IndeterminateException}, as if the connection had broken. Transactions and lease
   * renewals count as writes. Injected faults are queued, and each applies to one write.
   *
   * @param bucket the bucket's name
   */
  public void dropNextWrite(String bucket) {
    connection.faults().dropNextWrite(bucket);
  }

  /**
   * Applies the next write to a bucket but drops its reply. The caller gets an {@link
   * io.holdfast.kv.IndeterminateException}.
   *
   * @param bucket the bucket's name
   */
  public void dropNextAnswer(String bucket) {
    connection.faults().dropNextAnswer(bucket);
  }

  /**
   * Delays the next write to a bucket. The caller immediately gets an {@link
   * io.holdfast.kv.IndeterminateException}, and the write is applied later even if the process is
   * paused.
   *
   * @param bucket the bucket's name
   * @param time the delay
   */
  public void delayNextWrite(String bucket, Duration time) {
    connection.faults().delayNextWrite(bucket, time);
  }

  /**
   * Delivers the next write to a bucket twice. The store ignores a duplicate that arrives within
   * two minutes, as it does for all Holdfast clients.
   *
   * @param bucket the bucket's name
   * @param later the delay before the duplicate
   */
  public void duplicateNextWrite(String bucket, Duration later) {
    connection.faults().duplicateNextWrite(bucket, later);
  }

  /** Returns false while the process is paused. */
  boolean runs() {
    return process.running();
  }

  /** Resumes the process without waiting for overdue tasks. */
  void wake() {
    process.resume();
    suspended = false;
  }

  boolean isSuspended() {
    return suspended;
  }

  @Override
  public Clock clock() {
    return clock;
  }

  @Override
  public void execute(Runnable task) {
    if (process.running()) {
      scheduler.execute(task);
    } else {
      schedule(Duration.ZERO, task);
    }
  }

  @Override
  public Cancellation schedule(Duration delay, Runnable task) {
    return scheduler
        .skips()
        .kept(delay, task, process.schedule(delay, () -> scheduler.execute(task)));
  }

  @Override
  public Cancellation repeat(Duration period, Runnable task) {
    // Holdfast's own short repetitions are the checks of its supervisors.
    BiFunction<Duration, Runnable, Cancellation> timers =
        IdleSkips.isPunctual(period, task)
            ? (delay, each) -> schedule(delay, (Punctual) each::run)
            : this::scheduleCheck;
    return new Repetitions(this, timers).repeat(period, task);
  }

  /** After a skip, a check waits for the overdue timers, which it would otherwise take for lost. */
  private Cancellation scheduleCheck(Duration delay, Runnable check) {
    long skipped = scheduler.skips().skippedNanos();
    return process.schedule(
        delay,
        () -> {
          if (scheduler.skips().skippedNanos() == skipped) {
            scheduler.executeBrief(check);
          } else {
            scheduleCheck(delay, check);
          }
        });
  }

  /** Provides the default repetition on other timers. */
  private record Repetitions(Scheduler target, BiFunction<Duration, Runnable, Cancellation> timers)
      implements Scheduler {
    @Override
    public Clock clock() {
      return target.clock();
    }

    @Override
    public void execute(Runnable task) {
      target.execute(task);
    }

    @Override
    public Cancellation schedule(Duration delay, Runnable task) {
      return timers.apply(delay, task);
    }
  }

  /** Counts the open watches on this process's store, including those of {@link #locks}. */
  long openWatches() {
    Gauge open = meters.find("holdfast.watch.open").gauge();
    return open == null ? 0 : (long) open.value();
  }

  /** Closes the lock client, if one was created, which releases its locks. Idempotent. */
  void closeLocks() {
    wake();
    Locks open;
    synchronized (this) {
      open = locks;
    }
    if (open != null) {
      open.close();
    }
  }

  /** Closes the lock client and the connection. Idempotent. */
  void close() {
    closeLocks();
    store.close();
  }
}
