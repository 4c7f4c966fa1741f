package io.holdfast.kv.internal.engine.command;

/**
 * A point on the log's logical clock, in nanoseconds since the first log entry. The leader's
 * monotonic clock advances it. It never goes backward and pauses while there is no leader
 * (guarantee G25). It is not comparable with wall-clock time or {@code nanoTime}.
 */
public record LeaseTime(long nanos) implements Comparable<LeaseTime> {
  /** The start of the log. */
  public static final LeaseTime ZERO = new LeaseTime(0);

  /** A time that is never reached. */
  public static final LeaseTime NEVER = new LeaseTime(Long.MAX_VALUE);

  /** Adds a non-negative number of nanoseconds, returning {@link #NEVER} on overflow. */
  public LeaseTime plusNanos(long nanosLater) {
    long sum = nanos + nanosLater;
    return sum < nanos ? NEVER : new LeaseTime(sum);
  }

  @Override
  public int compareTo(LeaseTime other) {
    return Long.compare(nanos, other.nanos);
  }
}
