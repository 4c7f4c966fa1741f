package io.holdfast.election;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.internal.text.DurationText;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Immutable options for running a {@link LeaderTask}. Start with {@link #DEFAULT}.
 *
 * <p>If the task keeps ending quickly, the delay before the next run or campaign grows from 1% of
 * the lease TTL to the full TTL.
 */
public final class RunPolicy {
  /** Runs the task on the scheduler's threads, and resigns when it returns or fails. */
  public static final RunPolicy DEFAULT = new RunPolicy(Then.RESIGN, Then.RESIGN, null, null);

  /** The action to take when a task ends while its process still leads. */
  public enum Then {
    /** Resigns and rejoins the end of the queue. */
    RESIGN,
    /** Runs the task again in the same term. */
    RUN_AGAIN,
    /** Closes the candidacy. */
    CLOSE
  }

  private final Then whenReturned;
  private final Then whenFailed;
  private final @Nullable Duration grace;
  private final @Nullable Executor threads;

  private RunPolicy(
      Then whenReturned, Then whenFailed, @Nullable Duration grace, @Nullable Executor threads) {
    this.whenReturned = whenReturned;
    this.whenFailed = whenFailed;
    this.grace = grace;
    this.threads = threads;
  }

  /**
   * Sets the action for a task that returns. Defaults to {@link Then#RESIGN}.
   *
   * @param next the action
   * @return the updated policy
   */
  public RunPolicy whenReturned(Then next) {
    return new RunPolicy(next, whenFailed, grace, threads);
  }

  /**
   * Sets the action for a task that throws. Defaults to {@link Then#RESIGN}.
   *
   * @param next the action
   * @return the updated policy
   */
  public RunPolicy whenFailed(Then next) {
    return new RunPolicy(whenReturned, next, grace, threads);
  }

  /**
   * Sets how long an interrupted task may keep running before its stack trace is logged. Defaults
   * to the lease's safety margin.
   *
   * @param longest the grace period
   * @return the updated policy
   * @throws InvalidArgumentException if {@code longest} is negative
   */
  public RunPolicy grace(Duration longest) {
    if (longest.isNegative()) {
      throw new InvalidArgumentException(
          "grace period of a leader task must be zero or more, got " + DurationText.of(longest));
    }
    return new RunPolicy(whenReturned, whenFailed, longest, threads);
  }

  /**
   * Sets the executor for the task. By default the task occupies one of the scheduler's threads.
   *
   * @param executor an executor that never runs tasks on the submitting thread
   * @return the updated policy
   */
  public RunPolicy threads(Executor executor) {
    return new RunPolicy(whenReturned, whenFailed, grace, executor);
  }

  /** {@return the action for a task that returns} */
  public Then whenReturned() {
    return whenReturned;
  }

  /** {@return the action for a task that throws} */
  public Then whenFailed() {
    return whenFailed;
  }

  /** {@return the grace period, or empty for the lease's safety margin} */
  public Optional<Duration> grace() {
    return Optional.ofNullable(grace);
  }

  /** {@return the executor, or empty for the scheduler} */
  public Optional<Executor> threads() {
    return Optional.ofNullable(threads);
  }
}
