package io.holdfast.locks.internal.session;

import io.holdfast.kv.time.Clock;
import io.holdfast.locks.LossReason;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Whether this client may still rely on a lease (guarantee G29). The validity lasts until the
 * <em>local deadline</em>: the time at which the last confirmed renewal was sent, plus the TTL,
 * minus the safety margin. The store counts the whole TTL from when it applied that renewal, so the
 * lease ends here before it expires there. {@link #end} ends the validity earlier.
 *
 * <p>Lock-free. The first thread that sees the deadline pass ends the validity, so no timer has to
 * be on time, and a later confirmation cannot revive it. The end happens-before any observation of
 * it.
 */
public final class LeaseValidity {
  private final Clock clock;
  private final long ttlNanos;
  private final long marginNanos;
  private final AtomicReference<Phase> phase;
  private final Runnable afterEnd;
  private final Runnable onSuspend;

  /**
   * Starts the validity of a lease that was created by a request that was first sent at {@code
   * sent}.
   *
   * @param afterEnd called once by the thread that ends the validity; must not block
   * @param onSuspend called by readers after an apparent machine suspend; must not block
   */
  public LeaseValidity(
      Clock clock,
      Duration ttl,
      Duration margin,
      Timestamp sent,
      Runnable afterEnd,
      Runnable onSuspend) {
    this.clock = clock;
    this.ttlNanos = ttl.toNanos();
    this.marginNanos = margin.toNanos();
    this.afterEnd = afterEnd;
    this.onSuspend = onSuspend;
    this.phase = new AtomicReference<>(alive(sent));
  }

  /** A reading of the monotonic clock and the wall clock. */
  public record Timestamp(long nanos, long wallNanos) {
    public static Timestamp now(Clock clock) {
      var wall = clock.wallTime();
      return new Timestamp(clock.nanos(), wall.getEpochSecond() * 1_000_000_000L + wall.getNano());
    }
  }

  /** Returns whether any time {@linkplain #remaining remains}. */
  public boolean held() {
    return !remaining().isZero();
  }

  /**
   * Returns the time until the deadline, less any apparent suspend, or zero if the validity has
   * ended. A suspend alone does not end it, because it may be a step of the wall clock.
   */
  public Duration remaining() {
    while (phase.get() instanceof Alive alive) {
      var now = Timestamp.now(clock);
      long left = alive.deadlineNanos - now.nanos;
      if (left > 0) {
        long suspended = suspendedNanos(alive.sent, now);
        if (suspended > 0) {
          onSuspend.run();
          return Duration.ofNanos(Math.max(0, left - suspended));
        }
        return Duration.ofNanos(left);
      }
      expire(alive);
    }
    return Duration.ZERO;
  }

  /** Returns the time until the deadline, ignoring suspends; zero or less once it has passed. */
  long nanosLeft() {
    return phase.get() instanceof Alive alive ? alive.deadlineNanos - clock.nanos() : 0;
  }

  /**
   * Extends the validity from the send time of a confirmed renewal. Returns false if it has ended.
   */
  boolean confirm(Timestamp sent) {
    while (phase.get() instanceof Alive alive) {
      if (alive.deadlineNanos - clock.nanos() <= 0) {
        expire(alive);
      } else if (sent.nanos - alive.sent.nanos < 0 || phase.compareAndSet(alive, alive(sent))) {
        return true;
      }
    }
    return false;
  }

  /** Ends the validity and returns whether this call ended it. */
  public boolean end(LossReason reason) {
    while (phase.get() instanceof Alive alive) {
      if (phase.compareAndSet(alive, new Ended(reason))) {
        afterEnd.run();
        return true;
      }
    }
    return false;
  }

  /** Checks the deadline and returns why the validity ended, or null if it has not. */
  public @Nullable LossReason ended() {
    while (phase.get() instanceof Alive alive) {
      if (alive.deadlineNanos - clock.nanos() > 0) {
        return null;
      }
      expire(alive);
    }
    return phase.get() instanceof Ended ended ? ended.reason : null;
  }

  private void expire(Alive overdue) {
    var silence = Duration.ofNanos(overdue.deadlineNanos - overdue.sent.nanos);
    if (phase.compareAndSet(overdue, new Ended(new LossReason.UnreachablePastDeadline(silence)))) {
      afterEnd.run();
    }
  }

  private Alive alive(Timestamp sent) {
    return new Alive(sent, sent.nanos + ttlNanos - marginNanos);
  }

  /**
   * Monotonic time may stand still while a machine is suspended; the store's does not. Half of the
   * margin is left for clocks of different rates.
   */
  private long suspendedNanos(Timestamp sent, Timestamp now) {
    long ahead = (now.wallNanos - sent.wallNanos) - (now.nanos - sent.nanos);
    return ahead > marginNanos / 2 ? ahead : 0;
  }

  private sealed interface Phase {}

  private record Alive(Timestamp sent, long deadlineNanos) implements Phase {}

  private record Ended(LossReason reason) implements Phase {}
}
