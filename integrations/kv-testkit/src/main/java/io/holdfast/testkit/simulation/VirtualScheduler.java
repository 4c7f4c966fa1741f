package io.holdfast.testkit.simulation;

import io.holdfast.kv.time.Clock;
import io.holdfast.kv.time.Scheduler;
import java.time.Duration;
import java.time.Instant;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A deterministic scheduler in virtual time. Tasks take no time, and the clock jumps to the next
 * due task. The seed decides the order of simultaneous tasks.
 *
 * <p>Tasks run on the thread that calls {@link #step}, {@link #run}, {@link #runUntil} or {@link
 * #advance}, and their exceptions propagate to it. Only one thread may call those methods at a
 * time. Any thread may submit tasks, but only single-threaded runs are reproducible.
 */
public final class VirtualScheduler implements Scheduler {
  /** The initial wall time, 2026-01-01T00:00:00Z. */
  public static final Instant EPOCH = Instant.ofEpochSecond(1_767_225_600L);

  /** Bounds {@link #run}, which periodic tasks would keep busy forever. */
  private static final long LONGEST_RUN = 10_000_000;

  private final VirtualClock clock = new VirtualClock();
  private final SplittableRandom order;
  private final PriorityQueue<Task> tasks = new PriorityQueue<>();
  private long created;

  /** Creates a scheduler at time zero that breaks ties by {@code seed}. */
  public VirtualScheduler(long seed) {
    this.order = new SplittableRandom(seed);
  }

  @Override
  public Clock clock() {
    return clock;
  }

  /** Schedules a task for the current instant. */
  @Override
  public void execute(Runnable task) {
    enqueue(0, task);
  }

  @Override
  public Cancellation schedule(Duration delay, Runnable task) {
    Task queued = enqueue(nanosOf(delay), task);
    return () -> remove(queued);
  }

  /** Returns a scheduler for one simulated process, which can be paused, suspended and killed. */
  public ClientScheduler client(String name) {
    return new ClientScheduler(name, this);
  }

  /** Sets the wall clock without affecting the monotonic clock. */
  public void setWallTime(Instant now) {
    clock.setWallTime(now);
  }

  /** Returns the elapsed virtual time. */
  public Duration elapsed() {
    return Duration.ofNanos(clock.nanos());
  }

  /** Runs the next task, or returns false if there is none. */
  public boolean step() {
    return step(Long.MAX_VALUE);
  }

  /**
   * Runs until no task is left.
   *
   * @throws IllegalStateException after ten million tasks
   */
  public void run() {
    for (long ran = 0; step(); ran++) {
      if (ran == LONGEST_RUN) {
        throw new IllegalStateException(
            "tasks are left after running "
                + LONGEST_RUN
                + " of them: something is periodic, use runUntil or advance");
      }
    }
  }

  /**
   * Runs until a condition is true, checking it after each task.
   *
   * @param bound the maximum virtual time to run
   * @return false if {@code bound} elapsed first
   */
  public boolean runUntil(BooleanSupplier condition, Duration bound) {
    long end = sum(clock.nanos(), nanosOf(bound));
    while (!condition.getAsBoolean()) {
      if (!step(end)) {
        clock.moveTo(end);
        return condition.getAsBoolean();
      }
    }
    return true;
  }

  /** Advances the clock by exactly {@code time}, running all tasks that become due. */
  public void advance(Duration time) {
    runUntil(() -> false, time);
  }

  /** Moves the clock forward without running tasks. Those that become due run late. */
  public void skip(Duration time) {
    clock.moveTo(sum(clock.nanos(), nanosOf(time)));
  }

  private boolean step(long latest) {
    Task next = takeDue(latest);
    if (next == null) {
      return false;
    }
    next.work.run();
    return true;
  }

  private synchronized @Nullable Task takeDue(long latest) {
    Task next = tasks.peek();
    if (next == null || next.dueNanos > latest) {
      return null;
    }
    tasks.remove();
    clock.moveTo(next.dueNanos);
    return next;
  }

  private synchronized Task enqueue(long delayNanos, Runnable task) {
    var queued =
        new Task(sum(clock.nanos(), Math.max(0, delayNanos)), order.nextLong(), created++, task);
    tasks.add(queued);
    return queued;
  }

  private synchronized void remove(Task task) {
    tasks.remove(task);
  }

  static long nanosOf(Duration duration) {
    try {
      return duration.toNanos();
    } catch (ArithmeticException tooLong) {
      return duration.isNegative() ? 0 : Long.MAX_VALUE;
    }
  }

  private static long sum(long nanos, long more) {
    long sum = nanos + more;
    return sum < nanos ? Long.MAX_VALUE : sum;
  }

  /** Ordered by due time and then by a seeded random value. Equality is by identity. */
  private static final class Task implements Comparable<Task> {
    final long dueNanos;
    final long tieBreak;
    final long number;
    final Runnable work;

    Task(long dueNanos, long tieBreak, long number, Runnable work) {
      this.dueNanos = dueNanos;
      this.tieBreak = tieBreak;
      this.number = number;
      this.work = work;
    }

    @Override
    public int compareTo(Task other) {
      int byTime = Long.compare(dueNanos, other.dueNanos);
      int byDraw = byTime != 0 ? byTime : Long.compare(tieBreak, other.tieBreak);
      return byDraw != 0 ? byDraw : Long.compare(number, other.number);
    }
  }
}
