package io.holdfast.junit.internal;

import io.holdfast.kv.internal.time.SkippingClock;
import io.holdfast.kv.time.Clock;
import io.holdfast.kv.time.Scheduler;
import io.holdfast.testkit.simulation.VirtualScheduler;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.TreeSet;

/**
 * Knows the timers that a test's clock must not skip, and skips the time between them. Thread-safe:
 * guarded by this object, under which no task runs.
 */
public final class IdleSkips {
  /**
   * The longest delay or TTL with which Holdfast maintains itself: that of an instance's report.
   */
  public static final Duration SHORT = Duration.ofSeconds(90);

  /** After this long, every short timer and TTL that an event has started is over. */
  static final Duration SETTLING = SHORT.plusSeconds(2);

  private record Appointment(long dueNanos, long number) {}

  private final VirtualScheduler timers;
  private final TreeSet<Appointment> appointments =
      new TreeSet<>(
          Comparator.comparingLong(Appointment::dueNanos).thenComparingLong(Appointment::number));
  private long created;
  private long lastEventNanos;
  private long skippedNanos;

  IdleSkips(VirtualScheduler timers) {
    this.timers = timers;
  }

  /** Returns whether a timer must run on time. Those of the application always do. */
  public static boolean isPunctual(Duration delay, Runnable task) {
    return delay.compareTo(SHORT) > 0
        || task instanceof SkippingClock.Punctual
        || !task.getClass().getName().startsWith("io.holdfast.");
  }

  /** Keeps the clock from skipping a timer that must run on time, and returns its handle. */
  public Scheduler.Cancellation kept(Duration delay, Runnable task, Scheduler.Cancellation timer) {
    if (!isPunctual(delay, task)) {
      return timer;
    }
    var appointment = keep(delay);
    return () -> {
      timer.cancel();
      appointment.cancel();
    };
  }

  private synchronized Scheduler.Cancellation keep(Duration delay) {
    dropPast();
    var appointment = new Appointment(after(delay), created++);
    appointments.add(appointment);
    return () -> cancel(appointment);
  }

  private synchronized void cancel(Appointment appointment) {
    dropPast();
    appointments.remove(appointment);
  }

  private void dropPast() {
    while (!appointments.isEmpty() && appointments.first().dueNanos <= nanos()) {
      lastEventNanos = Math.max(lastEventNanos, appointments.removeFirst().dueNanos);
    }
  }

  /** Notes that something has happened whose consequences must not be skipped. */
  synchronized void disturb() {
    lastEventNanos = nanos();
  }

  /** Returns how long the clock must still run before it may skip. */
  synchronized Duration untilSettled() {
    dropPast();
    return Duration.ofNanos(Math.max(0, SETTLING.toNanos() - (nanos() - lastEventNanos)));
  }

  /** Skips to the next appointment, but at most to {@code endNanos}. */
  synchronized void skip(long endNanos) {
    long target =
        appointments.isEmpty() ? endNanos : Math.min(endNanos, appointments.first().dueNanos);
    long length = Math.max(0, target - nanos());
    skippedNanos += length;
    timers.skip(Duration.ofNanos(length));
  }

  public synchronized long skippedNanos() {
    return skippedNanos;
  }

  /** Returns the time after a delay on the monotonic clock, without overflowing. */
  long after(Duration delay) {
    long now = nanos();
    if (delay.compareTo(Duration.ofNanos(Long.MAX_VALUE - now)) >= 0) {
      return Long.MAX_VALUE;
    }
    return delay.isNegative() ? now : now + delay.toNanos();
  }

  private long nanos() {
    return timers.clock().nanos();
  }

  /** Returns a process's clock in the form from which its leases can tell the skips. */
  public SkippingClock clockOf(Clock process) {
    var steady =
        new Clock() {
          @Override
          public long nanos() {
            synchronized (IdleSkips.this) {
              return process.nanos() - skippedNanos;
            }
          }

          @Override
          public Instant wallTime() {
            synchronized (IdleSkips.this) {
              return process.wallTime().minusNanos(skippedNanos);
            }
          }
        };
    return new ProcessClock(process, steady);
  }

  private record ProcessClock(Clock process, Clock withoutSkips) implements SkippingClock {
    @Override
    public long nanos() {
      return process.nanos();
    }

    @Override
    public Instant wallTime() {
      return process.wallTime();
    }
  }
}
