package io.holdfast.schedule;

import io.holdfast.kv.FencingToken;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * One run of a job, as stored and as passed to its {@link Work}. Immutable.
 *
 * @param number the sequence number, starting at 1
 * @param cause why the run started
 * @param scheduled the time of its tick or, for {@link Cause#TRIGGER}, when the leader saw the
 *     request; the same in every attempt
 * @param started the start time, on the clock of the process that ran it
 * @param ended the end time, or null if it is still running or its process crashed or lost
 *     leadership
 * @param outcome the result
 * @param skipped how many ticks since the previous run were superseded or missed their deadline,
 *     capped at 1,000
 * @param token the fencing token of the leader or the job's owner, greater than that of every
 *     earlier one; send it with the job's writes
 * @param by the owner label of the process that ran it
 * @param error the failure if the outcome is {@link Outcome#FAILED}, a description of the delay if
 *     the run {@linkplain #isOverrunning overruns}, and otherwise empty
 * @param attempt which attempt at its tick this run is, starting at 1, or 0 for a missed tick
 */
public record Run(
    long number,
    Cause cause,
    Instant scheduled,
    Instant started,
    @Nullable Instant ended,
    Outcome outcome,
    int skipped,
    FencingToken token,
    String by,
    String error,
    int attempt) {
  /** Creates the first run with this cause, which for a rerun is the second attempt. */
  public Run(
      long number,
      Cause cause,
      Instant scheduled,
      Instant started,
      @Nullable Instant ended,
      Outcome outcome,
      int skipped,
      FencingToken token,
      String by,
      String error) {
    this(
        number,
        cause,
        scheduled,
        started,
        ended,
        outcome,
        skipped,
        token,
        by,
        error,
        outcome == Outcome.MISSED ? 0 : cause == Cause.RERUN ? 2 : 1);
  }

  /** The reason a run started. */
  public enum Cause {
    /** The schedule was due. */
    TICK,
    /**
     * Its tick had failed, was interrupted or was missed; see {@link Job#retrying} and {@link
     * Jobs#retry}.
     */
    RERUN,
    /** The run was requested with {@link Jobs#trigger}. */
    TRIGGER
  }

  /** The result of a run. */
  public enum Outcome {
    /** The run started and has no recorded end. */
    BEGUN,
    /** The work returned normally. */
    SUCCEEDED,
    /** The work threw an exception or exceeded its time limit. */
    FAILED,
    /** The run never started because its starting deadline had passed. */
    MISSED
  }

  /** {@return whether this run repeats an earlier one, which may have been partly done} */
  public boolean isRerun() {
    return cause == Cause.RERUN;
  }

  /**
   * {@return whether this run has no recorded end and was still active when a later tick was due,
   * or at its time limit}
   */
  public boolean isOverrunning() {
    return outcome == Outcome.BEGUN && !error.isEmpty();
  }
}
