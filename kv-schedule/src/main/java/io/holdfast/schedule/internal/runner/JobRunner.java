package io.holdfast.schedule.internal.runner;

import io.holdfast.election.Leadership;
import io.holdfast.kv.Bucket;
import io.holdfast.kv.Transaction;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.time.Mailbox;
import io.holdfast.kv.time.Scheduler;
import io.holdfast.locks.LocksOptions;
import io.holdfast.schedule.Run;
import io.holdfast.schedule.internal.model.JobSpec;
import io.holdfast.schedule.internal.model.JobState;
import io.holdfast.schedule.internal.model.Planner;
import io.holdfast.schedule.internal.model.RunRecords;
import io.holdfast.schedule.internal.model.RunningWork;
import io.holdfast.schedule.internal.runner.JobListener.Result;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs one job while this process is the leader. It repeatedly reads the job's state and takes the
 * step that {@link Planner} chooses. At most one request and one run are active at a time, even
 * across terms. Confined to the mailbox.
 */
public final class JobRunner {
  /**
   * The maximum time between polls, which bounds the delay caused by a clock jump or a lost event.
   */
  private static final Duration MAX_POLL_INTERVAL = Duration.ofMinutes(1);

  /** The poll interval while leadership is uncertain. */
  private static final Duration LEADERSHIP_POLL_INTERVAL = Duration.ofMillis(500);

  private static final Logger log = LoggerFactory.getLogger(JobRunner.class);

  /** The current leadership and the jobs bucket. */
  record Term(Leadership leadership, Bucket bucket) {}

  private final JobSpec job;
  private final String owner;
  private final Scheduler scheduler;
  private final Mailbox mailbox;
  private final JobListener events;
  private final RetryBackoff failures;
  private final CompletableFuture<Void> idle = new CompletableFuture<>();

  private @Nullable Term term;
  private boolean requestInFlight;
  private boolean dirty;
  private boolean draining;
  private Scheduler.Cancellation timer = () -> {};

  private @Nullable RunningWork running;
  private boolean interrupted;

  /** A finished run whose outcome is not yet stored. */
  private @Nullable Run unrecorded;

  public JobRunner(JobSpec job, LocksOptions options, Mailbox mailbox, JobListener events) {
    this.job = job;
    this.owner = options.owner();
    this.scheduler = options.scheduler();
    this.mailbox = mailbox;
    this.events = events;
    this.failures = new RetryBackoff("read or update job '" + job.name() + "'", options.random());
  }

  /** Starts scheduling in a new term. */
  void lead(Term newTerm) {
    term = newTerm;
    poll();
  }

  /** Stops scheduling and interrupts the active run, after leadership is lost. */
  void stop() {
    term = null;
    timer.cancel();
    interrupt();
  }

  /** Polls again because the job's control keys changed. */
  void wake() {
    dirty = true;
    poll();
  }

  /** Stops starting runs. The future completes once the active run has ended and been recorded. */
  CompletableFuture<Void> drain() {
    draining = true;
    poll();
    return idle;
  }

  /** Interrupts the active run, if any. */
  void interrupt() {
    if (running != null) {
      interrupted = true;
      running.interrupt();
    }
  }

  private void poll() {
    var now = term;
    if (running != null || requestInFlight) {
      return;
    }
    if (now == null || (draining && unrecorded == null)) {
      if (draining) {
        idle.complete(null);
      }
      return;
    }
    timer.cancel();
    dirty = false;
    await(
        now,
        now.bucket.entriesAsync(JobState.filter(job.name())),
        found -> act(now, new JobState(job.name(), found.items())));
  }

  private void act(Term now, JobState state) {
    if (unrecorded != null && state.awaitsEndOf(unrecorded)) {
      commit(now, state.record(unrecorded, job.kept()), 0);
      return;
    }
    unrecorded = null;
    if (draining) {
      poll();
      return;
    }
    Instant time = scheduler.clock().wallTime();
    var step = new Planner(job, now.leadership.epoch(), owner).next(state, time);
    if (step instanceof Planner.Step.Change change) {
      commit(now, change.change(), change.skipped());
      return;
    }
    // Reset the backoff only here: a readable store may still reject every write.
    failures.reset();
    if (step instanceof Planner.Step.Start start && now.leadership.isLeader()) {
      start(start.run());
    } else if (step instanceof Planner.Step.Wait wait) {
      warnOnClockSkew(state.newest(), time);
      schedulePoll(dirty ? Duration.ZERO : until(wait.until(), time));
    } else {
      schedulePoll(LEADERSHIP_POLL_INTERVAL);
    }
  }

  private void warnOnClockSkew(@Nullable Run newest, Instant now) {
    if (newest != null && newest.scheduled().isAfter(now.plus(MAX_POLL_INTERVAL))) {
      log.warn(
          "Job '{}' is delayed until {}, the time of its last recorded run; either the"
              + " clock of {} was ahead or the local clock is behind",
          job.name(),
          newest.scheduled(),
          newest.by());
    }
  }

  private static Duration until(Instant then, Instant now) {
    return then.isAfter(now.plus(MAX_POLL_INTERVAL))
        ? MAX_POLL_INTERVAL
        : Duration.between(now, then);
  }

  private void commit(Term now, Transaction change, int skipped) {
    await(
        now,
        now.leadership.guard(now.bucket).commitAsync(change),
        result -> {
          // A refusal means that the change was already applied or the state has moved on.
          if (result instanceof Transaction.Result.Committed && skipped > 0) {
            report(() -> events.skipped(skipped));
          }
          poll();
        });
  }

  private <T> void await(Term requestTerm, CompletionStage<T> request, Consumer<T> onValue) {
    requestInFlight = true;
    var unused =
        request.whenComplete(
            (value, error) ->
                mailbox.run(
                    () -> {
                      requestInFlight = false;
                      if (!requestTerm.equals(term)) {
                        poll();
                      } else if (error == null) {
                        onValue.accept(value);
                      } else {
                        // Losing leadership is not a job failure, and the election reports it.
                        schedulePoll(
                            requestTerm.leadership.isLeader()
                                ? failures.recordFailure(Waiting.causeOf(error))
                                : LEADERSHIP_POLL_INTERVAL);
                      }
                    }));
  }

  private void schedulePoll(Duration delay) {
    timer.cancel();
    timer = scheduler.schedule(delay, () -> mailbox.run(this::poll));
  }

  private void start(Run run) {
    interrupted = false;
    report(() -> events.started(Duration.between(run.scheduled(), run.started())));
    long began = scheduler.clock().nanos();
    var work = job.starter().start(scheduler, run);
    running = work;
    var unused =
        work.ended()
            .whenComplete(
                (done, error) ->
                    mailbox.run(
                        () -> {
                          running = null;
                          ended(run, error, Duration.ofNanos(scheduler.clock().nanos() - began));
                          poll();
                        }));
  }

  /**
   * Handles the end of a run. An interrupted run that throws stays recorded as begun. So does one
   * that returns, if the job reruns, because it may have stopped early.
   */
  private void ended(Run run, @Nullable Throwable error, Duration took) {
    if (interrupted && (error != null || job.reruns())) {
      report(() -> events.ended(Result.INTERRUPTED, took));
      return;
    }
    Throwable failure = error == null ? null : Waiting.causeOf(error);
    if (failure != null) {
      log.warn("Job '{}' failed in run {}", job.name(), run.number(), failure);
    }
    report(() -> events.ended(failure == null ? Result.SUCCEEDED : Result.FAILED, took));
    unrecorded = RunRecords.ended(run, scheduler.clock().wallTime(), failure);
  }

  /** Reports an event in a separate task, so that a failing meter cannot stop the job. */
  private void report(Runnable event) {
    mailbox.run(event);
  }
}
