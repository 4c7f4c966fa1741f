package io.holdfast.schedule.internal.model;

import io.holdfast.kv.FencingToken;
import io.holdfast.kv.Transaction;
import io.holdfast.schedule.PendingAttempt;
import io.holdfast.schedule.Run;
import io.holdfast.schedule.Run.Cause;
import io.holdfast.schedule.Run.Outcome;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the leader's next step for a job, as a pure function of the stored state and the time.
 * Immutable.
 *
 * <p>A run starts only once the store shows it as begun in this term. Lost replies are therefore
 * harmless, and a duplicate start would fail its compare-and-set.
 *
 * @param job the job
 * @param epoch the fencing token of the term
 * @param by the owner label of this process
 * @param added see {@link JobState#adopt}
 */
public record Planner(JobSpec job, FencingToken epoch, String by, @Nullable Instant added) {
  /** The next action. After a change, read the state and plan again. */
  public sealed interface Step {
    /** Returns whether the step leads to a run. */
    default boolean needsSlot() {
      return this instanceof Start || (this instanceof Change change && change.begins());
    }

    /**
     * Commits {@code change} if the term is still current.
     *
     * @param skipped the number of ticks that it skips
     * @param begins whether it records a run as begun
     */
    record Change(Transaction change, int skipped, boolean begins) implements Step {}

    /** Starts a run that is already recorded. */
    record Start(Run run) implements Step {}

    /** Waits until the given time or until the job's control keys change. */
    record Wait(Instant until) implements Step {}
  }

  /**
   * Returns the next step.
   *
   * @param now this process's time; if it is behind an earlier leader's, the recorded times take
   *     precedence
   */
  public Step next(JobState state, Instant now) {
    Run newest = state.newest();
    if (newest != null && newest.outcome() == Outcome.BEGUN && newest.token().equals(epoch)) {
      return new Step.Start(newest);
    }
    Run unfinished = state.history().unfinished().orElse(null);
    if (unfinished != null && job.reruns() && isWanted(state)) {
      return rerun(state, unfinished.scheduled(), unfinished.attempt() + 1, now);
    }
    if (!state.hasSchedule(job.ticks())) {
      return new Step.Change(state.adopt(job, added, now), 0, false);
    }
    Instant since = state.since();
    // The start time is unset, or came from a fast clock and would delay the job.
    if (!state.isPaused() && (since == null || since.isAfter(now))) {
      return new Step.Change(state.enableTicks(now), 0, false);
    }
    RetryQueue retries = state.retries().keeping(next -> isStillNeeded(state, next));
    if (!retries.equals(state.retries())) {
      return new Step.Change(state.store(retries), 0, false);
    }
    Step fresh = tickOrTrigger(state, since, now);
    return retries.attempts().stream()
        .filter(next -> next.requested() || !state.isPaused())
        .min(Comparator.comparing(next -> due(next, now)))
        .map(next -> retryOr(fresh, next, state, now))
        .orElse(fresh);
  }

  private static boolean isWanted(JobState state) {
    return !state.isPaused()
        || state.isTriggered()
        || state.retries().attempts().stream().anyMatch(PendingAttempt::requested);
  }

  /** The job may have been given fewer attempts, or another release may have run the tick. */
  private boolean isStillNeeded(JobState state, PendingAttempt next) {
    return (next.requested() || next.attempt() <= job.attempts())
        && state
            .history()
            .of(next.scheduled())
            .filter(run -> run.outcome() == Outcome.SUCCEEDED)
            .isEmpty();
  }

  /** A request is due at once, even if it came from a fast clock. */
  private static Instant due(PendingAttempt next, Instant now) {
    return next.requested() && next.due().isAfter(now) ? now : next.due();
  }

  /**
   * A tick has a deadline, so it precedes an attempt that is due too. But only one does, or a job
   * that always overruns would never retry.
   */
  private Step retryOr(Step fresh, PendingAttempt next, JobState state, Instant now) {
    Instant due = due(next, now);
    if (due.isAfter(now)) {
      return fresh instanceof Step.Wait wait && wait.until().isAfter(due)
          ? new Step.Wait(due)
          : fresh;
    }
    Run newest = state.newest();
    boolean overtaken =
        newest != null && newest.cause() != Cause.RERUN && newest.started().isAfter(due);
    return fresh instanceof Step.Wait || overtaken
        ? rerun(state, next.scheduled(), next.attempt(), now)
        : fresh;
  }

  private Step rerun(JobState state, Instant tick, int attempt, Instant now) {
    long number = state.history().nextNumber();
    var run =
        new Run(number, Cause.RERUN, tick, now, null, Outcome.BEGUN, 0, epoch, by, "", attempt);
    return new Step.Change(state.recordRerun(run, job.kept()), 0, true);
  }

  private Step tickOrTrigger(JobState state, @Nullable Instant since, Instant now) {
    Step tick = since == null ? new Step.Wait(Instant.MAX) : tick(state, since, now);
    if (!(tick instanceof Step.Wait) || !state.isTriggered()) {
      return tick;
    }
    // Never earlier than the last tick, or a slow clock would cause ticks to repeat.
    Run latest = state.ofLatestTick();
    Instant at = latest == null ? now : JobState.later(now, latest.scheduled());
    return begin(state, run(state, Cause.TRIGGER, at, now, Outcome.BEGUN, 0));
  }

  /** Plans the latest due tick after the last recorded one. */
  private Step tick(JobState state, Instant since, Instant now) {
    Instant settled = state.settled(since);
    Instant due = job.ticks().newest(settled, now);
    if (due == null) {
      return new Step.Wait(job.ticks().after(JobState.later(settled, now)));
    }
    int all = job.ticks().count(settled, due);
    return Duration.between(due, now).compareTo(job.startingDeadline()) <= 0
        ? begin(state, run(state, Cause.TICK, due, now, Outcome.BEGUN, all - 1))
        : change(state, run(state, Cause.TICK, due, now, Outcome.MISSED, all));
  }

  /**
   * Records a run. Any tick consumes a pending trigger, which would otherwise starve if a tick were
   * always due.
   */
  private Step begin(JobState state, Run run) {
    return state.isTriggered()
        ? new Step.Change(state.consumeTrigger(run, job.kept()), run.skipped(), true)
        : change(state, run);
  }

  private Step change(JobState state, Run run) {
    return new Step.Change(
        state.record(run, job.kept()), run.skipped(), run.outcome() == Outcome.BEGUN);
  }

  private Run run(
      JobState state, Cause cause, Instant scheduled, Instant now, Outcome outcome, int skipped) {
    long number = state.history().nextNumber();
    return new Run(number, cause, scheduled, now, null, outcome, skipped, epoch, by, "");
  }
}
