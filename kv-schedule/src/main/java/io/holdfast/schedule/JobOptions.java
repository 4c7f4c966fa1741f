package io.holdfast.schedule;

import io.holdfast.kv.InvalidArgumentException;
import org.jspecify.annotations.Nullable;

/** Immutable options for running jobs. Start with {@link #DEFAULT}. */
public final class JobOptions {
  /** The jobs are {@linkplain #spread spread}, and as many run at once as are due. */
  public static final JobOptions DEFAULT = new JobOptions(null, Integer.MAX_VALUE);

  /** Null unless it was chosen. */
  private final @Nullable Boolean spread;

  private final int maxConcurrentRuns;

  private JobOptions(@Nullable Boolean spread, int maxConcurrentRuns) {
    this.spread = spread;
    this.maxConcurrentRuns = maxConcurrentRuns;
  }

  /**
   * Spreads the jobs evenly over the processes. Each job has its own fencing token and one owner
   * among the processes that define it, and moves only between runs. This is the default, unless
   * {@link #maxConcurrentRuns(int)} is set.
   *
   * @return the updated options
   */
  public JobOptions spread() {
    return new JobOptions(true, maxConcurrentRuns);
  }

  /**
   * Runs all jobs in one elected process, with one fencing token. While a process with this option
   * leads, only the jobs that it defines run.
   *
   * @return the updated options
   */
  public JobOptions onLeader() {
    return new JobOptions(false, maxConcurrentRuns);
  }

  /**
   * Limits the runs that are active in this process at once. Due jobs wait in order, and a tick
   * that waits past its {@linkplain Job#startingDeadline starting deadline} is missed. Without
   * {@link #spread}, the jobs then run {@linkplain #onLeader on the leader}, so that the limit
   * holds for the whole application.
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
    return spread == null ? maxConcurrentRuns == Integer.MAX_VALUE : spread;
  }

  /** {@return the limit on active runs, or {@link Integer#MAX_VALUE} if there is none} */
  public int maxConcurrentRuns() {
    return maxConcurrentRuns;
  }
}
