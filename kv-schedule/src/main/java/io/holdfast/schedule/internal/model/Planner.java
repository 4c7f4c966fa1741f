package io.holdfast.schedule.internal.model;

import io.holdfast.kv.FencingToken;
import io.holdfast.kv.Transaction;
import io.holdfast.schedule.Run;
import io.holdfast.schedule.Run.Cause;
import io.holdfast.schedule.Run.Outcome;
import java.time.Duration;
import java.time.Instant;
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
    if (newest != null && newest.outcome() == Run.Outcome.BEGUN) {
      if (newest.token().equals(epoch)) {
        return new Step.Start(newest);
      }
      if (job.reruns() && (!state.isPaused() || state.isTriggered())) {
        return change(state, begun(newest, Cause.RERUN, newest.scheduled(), now, 0));
      }
    }
    if (!state.hasSchedule(job.ticks())) {
      return new Step.Change(state.adopt(job, added, now), 0, false);
    }
    Instant since = state.since();
    // The start time is unset, or came from a fast clock and would delay the job.
    if (!state.isPaused() && (since == null || since.isAfter(now))) {
      return new Step.Change(state.enableTicks(now), 0, false);
    }
    Step tick = since == null ? new Step.Wait(Instant.MAX) : tick(state, newest, since, now);
    if (!(tick instanceof Step.Wait) || !state.isTriggered()) {
      return tick;
    }
    // Never earlier than the last run, or a slow clock would cause ticks to repeat.
    Instant at = newest == null ? now : JobState.later(now, newest.scheduled());
    return begin(state, begun(newest, Cause.TRIGGER, at, now, 0));
  }

  /** Plans the latest due tick after the last recorded run. */
  private Step tick(JobState state, @Nullable Run newest, Instant since, Instant now) {
    Instant settled = state.settled(since);
    Instant due = job.ticks().newest(settled, now);
    if (due == null) {
      return new Step.Wait(job.ticks().after(JobState.later(settled, now)));
    }
    int all = job.ticks().count(settled, due);
    return Duration.between(due, now).compareTo(job.startingDeadline()) <= 0
        ? begin(state, begun(newest, Cause.TICK, due, now, all - 1))
        : change(state, missed(newest, due, now, all));
  }

  /**
   * Records a run. Any run consumes a pending trigger, which would otherwise starve if a tick were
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

  private Run begun(
      @Nullable Run before, Cause cause, Instant scheduled, Instant now, int skipped) {
    return run(before, cause, scheduled, now, Outcome.BEGUN, skipped);
  }

  private Run missed(@Nullable Run before, Instant due, Instant now, int skipped) {
    return run(before, Cause.TICK, due, now, Outcome.MISSED, skipped);
  }

  private Run run(
      @Nullable Run before,
      Cause cause,
      Instant scheduled,
      Instant now,
      Outcome outcome,
      int skipped) {
    long number = before == null ? 1 : before.number() + 1;
    return new Run(number, cause, scheduled, now, null, outcome, skipped, epoch, by, "");
  }
}
