package io.holdfast.schedule;

import io.holdfast.election.Leadership;
import io.holdfast.kv.Bucket;
import io.holdfast.kv.Transaction;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.time.Mailbox;
import io.holdfast.kv.time.Scheduler;
import io.holdfast.locks.LocksOptions;
import io.holdfast.schedule.JobListener.Ending;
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
 * step that {@link Plan} chooses. At most one request and one run are active at a time, even across
 * terms. Confined to the mailbox.
 */
final class Duty {
  /**
   * The maximum time between polls, which bounds the delay caused by a clock jump or a lost event.
   */
  private static final Duration LONGEST_WAIT = Duration.ofMinutes(1);

  /** The poll interval while leadership is uncertain. */
  private static final Duration SHORT_WAIT = Duration.ofMillis(500);

  private static final Logger log = LoggerFactory.getLogger(Duty.class);

  /** The current leadership and the jobs bucket. */
  record Term(Leadership leadership, Bucket bucket) {}

  private final JobSpec job;
  private final String by;
  private final Scheduler scheduler;
  private final Mailbox mailbox;
  private final JobListener events;
  private final Failures failures;
  private final CompletableFuture<Void> idle = new CompletableFuture<>();

  private @Nullable Term term;
  private boolean asking;
  private boolean disturbed;
  private boolean draining;
  private Scheduler.Cancellation timer = () -> {};

  private @Nullable Running running;
  private boolean interrupted;

  /** A finished run whose outcome is not yet stored. */
  private @Nullable Run unrecorded;

  Duty(JobSpec job, LocksOptions options, Mailbox mailbox, JobListener events) {
    this.job = job;
    this.by = options.owner();
    this.scheduler = options.scheduler();
    this.mailbox = mailbox;
    this.events = events;
    this.failures = new Failures("read or update job '" + job.name() + "'", options.random());
  }

  /** Starts scheduling in a new term. */
  void lead(Term newTerm) {
    term = newTerm;
    look();
  }

  /** Stops scheduling and interrupts the active run, after leadership is lost. */
  void stop() {
    term = null;
    timer.cancel();
    interrupt();
  }

  /** Polls again because the job's control keys changed. */
  void disturb() {
    disturbed = true;
    look();
  }

  /** Stops starting runs. The future completes once the active run has ended and been recorded. */
  CompletableFuture<Void> drain() {
    draining = true;
    look();
    return idle;
  }

  /** Interrupts the active run, if any. */
  void interrupt() {
    if (running != null) {
      interrupted = true;
      running.interrupt();
    }
  }

  private void look() {
    var now = term;
    if (running != null || asking) {
      return;
    }
    if (now == null || (draining && unrecorded == null)) {
      if (draining) {
        idle.complete(null);
      }
      return;
    }
    timer.cancel();
    disturbed = false;
    ask(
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
      look();
      return;
    }
    Instant time = scheduler.clock().wallTime();
    var step = new Plan(job, now.leadership.epoch(), by).next(state, time);
    if (step instanceof Plan.Step.Change change) {
      commit(now, change.change(), change.skipped());
      return;
    }
    // Reset the backoff only here: a readable store may still reject every write.
    failures.end();
    if (step instanceof Plan.Step.Start start && now.leadership.isLeader()) {
      start(start.run());
    } else if (step instanceof Plan.Step.Wait wait) {
      warnOfClocks(state.newest(), time);
      lookIn(disturbed ? Duration.ZERO : until(wait.until(), time));
    } else {
      lookIn(SHORT_WAIT);
    }
  }

  private void warnOfClocks(@Nullable Run newest, Instant now) {
    if (newest != null && newest.scheduled().isAfter(now.plus(LONGEST_WAIT))) {
      log.warn(
          "Job '{}' is delayed until {}, the time of its last recorded run; either the"
              + " clock of {} was ahead or the local clock is behind",
          job.name(),
          newest.scheduled(),
          newest.by());
    }
  }

  private static Duration until(Instant then, Instant now) {
    return then.isAfter(now.plus(LONGEST_WAIT)) ? LONGEST_WAIT : Duration.between(now, then);
  }

  private void commit(Term now, Transaction change, int skipped) {
    ask(
        now,
        now.leadership.guard(now.bucket).commitAsync(change),
        result -> {
          // A refusal means that the change was already applied or the state has moved on.
          if (result instanceof Transaction.Result.Committed && skipped > 0) {
            tell(() -> events.skipped(skipped));
          }
          look();
        });
  }

  private <T> void ask(Term asked, CompletionStage<T> request, Consumer<T> onValue) {
    asking = true;
    var unused =
        request.whenComplete(
            (value, error) ->
                mailbox.run(
                    () -> {
                      asking = false;
                      if (!asked.equals(term)) {
                        look();
                      } else if (error == null) {
                        onValue.accept(value);
                      } else {
                        // Losing leadership is not a job failure, and the election reports it.
                        lookIn(
                            asked.leadership.isLeader()
                                ? failures.add(Waiting.causeOf(error))
                                : SHORT_WAIT);
                      }
                    }));
  }

  private void lookIn(Duration delay) {
    timer.cancel();
    timer = scheduler.schedule(delay, () -> mailbox.run(this::look));
  }

  private void start(Run run) {
    interrupted = false;
    tell(() -> events.started(Duration.between(run.scheduled(), run.started())));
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
                          look();
                        }));
  }

  /**
   * Handles the end of a run. An interrupted run that throws stays recorded as begun. So does one
   * that returns, if the job reruns, because it may have stopped early.
   */
  private void ended(Run run, @Nullable Throwable error, Duration took) {
    if (interrupted && (error != null || job.reruns())) {
      tell(() -> events.ended(Ending.INTERRUPTED, took));
      return;
    }
    Throwable failure = error == null ? null : Waiting.causeOf(error);
    if (failure != null) {
      log.warn("Job '{}' failed in run {}", job.name(), run.number(), failure);
    }
    tell(() -> events.ended(failure == null ? Ending.SUCCEEDED : Ending.FAILED, took));
    unrecorded = RunForm.ended(run, scheduler.clock().wallTime(), failure);
  }

  /** Reports an event in a separate task, so that a failing meter cannot stop the job. */
  private void tell(Runnable event) {
    mailbox.run(event);
  }
}
