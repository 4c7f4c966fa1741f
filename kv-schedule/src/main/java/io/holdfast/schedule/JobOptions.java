package io.holdfast.schedule;

import io.holdfast.kv.InvalidArgumentException;

/** Immutable options for running jobs. Start with {@link #DEFAULT}. */
public final class JobOptions {
  /** One leader runs all jobs, as many at once as are due. */
  public static final JobOptions DEFAULT = new JobOptions(false, Integer.MAX_VALUE);

  private final boolean spread;
  private final int maxConcurrentRuns;

  private JobOptions(boolean spread, int maxConcurrentRuns) {
    this.spread = spread;
    this.maxConcurrentRuns = maxConcurrentRuns;
  }

  /**
   * Spreads the jobs evenly over the processes that have this option. Each job has one owner among
   * those that define it, and moves only between runs. While the leader is a process without the
   * option, that process runs all jobs.
   *
   * @return the updated options
   */
  public JobOptions spread() {
    return new JobOptions(true, maxConcurrentRuns);
  }

  /**
   * Limits the runs that are active in this process at once. Due jobs wait in order, and a tick
   * that waits past its {@linkplain Job#startingDeadline starting deadline} is missed.
   *
   * @param runs the limit, positive
   * @return the updated options
   * @throws InvalidArgumentException if {@code runs} is not positive
   */
  public JobOptions maxConcurrentRuns(int runs) {
    if (runs < 1) {
      throw new InvalidArgumentException("maxConcurrentRuns must be positive, got " + runs);
    }
    return new JobOptions(spread, runs);
  }

  /** {@return whether the jobs are spread over the processes} */
  public boolean isSpread() {
    return spread;
  }

  /** {@return the limit on active runs, or {@link Integer#MAX_VALUE} if there is none} */
  public int maxConcurrentRuns() {
    return maxConcurrentRuns;
  }
}
