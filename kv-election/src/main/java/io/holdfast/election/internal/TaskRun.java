package io.holdfast.election.internal;

import io.holdfast.election.LeaderTask;
import io.holdfast.election.Leadership;
import io.holdfast.election.Revocation;
import io.holdfast.election.RunPolicy;
import io.holdfast.kv.internal.InterruptibleTask;
import io.holdfast.kv.internal.logging.Log;
import io.holdfast.kv.internal.text.DurationText;
import io.holdfast.kv.internal.thread.Offer;
import io.holdfast.kv.time.Scheduler;
import io.holdfast.locks.LocksOptions;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * Runs a leader task during one term, repeating it if the policy says so. No run starts after
 * revocation. The backoff needs no lock because runs are sequential.
 */
final class TaskRun implements TermRuns.Run {
  private static final Log log = Log.of(TaskRun.class);

  private final LeaderTask task;
  private final RunPolicy policy;
  private final Scheduler scheduler;
  private final Executor threads;
  private final Duration grace;
  private final TermLoop loop;
  private final Leadership term;
  private final CampaignBackoff backoff;

  private final InterruptibleTask execution;
  private volatile Runnable afterwards = () -> {};

  TaskRun(LeaderTask task, RunPolicy policy, LocksOptions options, TermLoop loop, Leadership term) {
    this.task = task;
    this.policy = policy;
    this.scheduler = loop.supervisor().scheduler();
    this.threads = policy.threads().orElse(scheduler);
    this.grace =
        policy
            .grace()
            .orElse(
                Duration.ofNanos((long) (options.leaseTtl().toNanos() * options.safetyMargin())));
    this.execution = new InterruptibleTask(scheduler, grace, this::logOverrun);
    this.loop = loop;
    this.term = term;
    this.backoff = new CampaignBackoff(options);
  }

  @Override
  public void begin() {
    backoff.begin();
    try {
      Offer.to(threads, loop.supervisor().guard(this::run));
    } catch (RejectedExecutionException full) {
      applyPolicy(full);
    }
  }

  private void run() {
    if (!execution.tryEnter()) {
      return;
    }
    Throwable failure = null;
    try {
      task.run(term);
    } catch (Throwable thrown) {
      failure = thrown;
    }
    if (execution.exit()) {
      logFailure(failure);
      afterwards.run();
    } else {
      applyPolicy(failure);
    }
  }

  private void logFailure(@Nullable Throwable failure) {
    if (failure != null && !(failure instanceof InterruptedException)) {
      log.warn("{} failed while stopping", description(), failure);
    }
  }

  /** Applies the policy after the task ended by itself or could not start. */
  private void applyPolicy(@Nullable Throwable failure) {
    if (!term.isLeader()) {
      // The task saw that it was not leading. After a wall-clock jump a renewal would revive the
      // term with no task running, so resign.
      logFailure(failure);
      var _ = term.resignAsync();
      return;
    }
    var next = failure == null ? policy.whenReturned() : policy.whenFailed();
    if (failure != null) {
      log.error(
          "{} failed in epoch {}; next action: {}", description(), term.epoch(), next, failure);
    }
    if (next == RunPolicy.Then.RUN_AGAIN) {
      scheduler.schedule(backoff.end(), this::begin);
    } else {
      var _ = next == RunPolicy.Then.CLOSE ? loop.close() : loop.resign();
    }
  }

  @Override
  public void stop(Revocation reason, Runnable whenEnded) {
    afterwards = whenEnded;
    if (!execution.stop()) {
      whenEnded.run();
    }
  }

  private void logOverrun(Throwable stack) {
    log.error(
        "{} is still running {} after being interrupted; only epoch {} protects its writes",
        description(),
        DurationText.display(grace),
        term.epoch(),
        stack);
  }

  private String description() {
    return "The leader's task in " + loop.role().place();
  }

  @Override
  public boolean isWorker() {
    return execution.isCurrentThread();
  }
}
