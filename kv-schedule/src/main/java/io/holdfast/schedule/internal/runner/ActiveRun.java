package io.holdfast.schedule.internal.runner;

import io.holdfast.kv.Waiting;
import io.holdfast.kv.internal.logging.Log;
import io.holdfast.kv.internal.text.DurationText;
import io.holdfast.kv.internal.thread.Mailbox;
import io.holdfast.kv.time.Scheduler;
import io.holdfast.schedule.Run;
import io.holdfast.schedule.internal.model.JobSpec;
import io.holdfast.schedule.internal.model.RunAuthority;
import io.holdfast.schedule.internal.model.RunRecords;
import io.holdfast.schedule.internal.model.RunningWork;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * A run in this process. Enforces its time limit and counts the ticks that it delays. Confined to
 * the mailbox.
 */
final class ActiveRun {
  private static final Log log = Log.of(ActiveRun.class);

  private final JobSpec job;
  private final Run run;
  private final RunAuthority authority;
  private final Scheduler scheduler;
  private final long startNanos;
  private final RunningWork work;
  private final Scheduler.Cancellation limitTimer;
  private final Runnable onLimit;
  private boolean interrupted;
  private @Nullable TimeoutException timeout;
  private Instant countedUntil;
  private long dueTicks;
  private @Nullable Run overrunning;
  private @Nullable Run overLimit;

  /**
   * Starts the work.
   *
   * @param onLimit called once, if the run exceeds its time limit
   */
  ActiveRun(
      JobSpec job,
      Run run,
      RunAuthority authority,
      Scheduler scheduler,
      Mailbox mailbox,
      Runnable onLimit) {
    this.onLimit = onLimit;
    this.authority = authority;
    this.job = job;
    this.run = run;
    this.scheduler = scheduler;
    this.startNanos = scheduler.clock().nanos();
    this.countedUntil = run.started();
    Duration limit = job.timeLimit();
    this.limitTimer =
        limit == null
            ? () -> {}
            : scheduler.schedule(limit, () -> mailbox.run(() -> timeUp(limit)));
    try {
      // Last, so that no error can leave work running that the runner does not know.
      this.work = job.starter().start(scheduler, run, authority);
    } catch (RuntimeException | Error e) {
      limitTimer.cancel();
      throw e;
    }
  }

  /** Enforces the time limit, in case an error has swallowed its timer. */
  void checkLimit() {
    Duration limit = job.timeLimit();
    if (limit != null && elapsed().compareTo(limit) > 0) {
      timeUp(limit);
    }
  }

  Run run() {
    return run;
  }

  RunAuthority authority() {
    return authority;
  }

  CompletionStage<Void> ended() {
    return work.ended();
  }

  Duration elapsed() {
    return Duration.ofNanos(scheduler.clock().nanos() - startNanos);
  }

  /** Interrupts the work because this process is closing or has lost its leadership. */
  void interrupt() {
    boolean cutShort = !interrupted && timeout == null && !ended().toCompletableFuture().isDone();
    interrupted = true;
    work.interrupt();
    // Not at its end, which the process may not live to see.
    if (cutShort && !job.reruns()) {
      log.warn(
          "Run {} of job '{}' was interrupted, because this process is closing or has lost the job."
              + " It may be incomplete, and is not repeated; see Job.rerunning",
          run.number(),
          job.name());
    }
  }

  /** Returns whether {@link #interrupt} stopped the work before its time limit did. */
  boolean wasInterrupted() {
    return interrupted && timeout == null;
  }

  private void timeUp(Duration limit) {
    if (!interrupted && timeout == null) {
      timeout =
          new TimeoutException("the run exceeded its time limit of " + DurationText.of(limit));
      overLimit = RunRecords.overLimit(run, limit);
      work.interrupt();
      onLimit.run();
    }
  }

  /** Cancels the time limit and returns why the run failed, or null. */
  @Nullable Throwable finish(@Nullable Throwable error) {
    limitTimer.cancel();
    Throwable thrown = error == null ? null : Waiting.causeOf(error);
    if (timeout == null) {
      return thrown;
    }
    // The stack trace of the cause shows where the work was stuck.
    return thrown == null || timeout.getCause() != null ? timeout : timeout.initCause(thrown);
  }

  /**
   * Counts the ticks that have become due since the last call, and returns how many more are
   * skipped. The latest one is not: it may still run.
   *
   * @param since the time from which the job's ticks count
   */
  int countTicks(Instant since, Instant now) {
    Instant from = since.isAfter(countedUntil) ? since : countedUntil;
    int due = job.ticks().count(from, now);
    if (due == 0) {
      return 0;
    }
    countedUntil = now;
    long before = dueTicks;
    dueTicks += due;
    // Log only at powers of two, so that a hung run does not flood the log.
    if (Long.highestOneBit(dueTicks) > before) {
      log.warn(
          "Run {} of job '{}' is still active after {} and has held up {} tick(s);"
              + " Job.timeLimit can bound it",
          run.number(),
          job.name(),
          DurationText.display(elapsed()),
          dueTicks);
    }
    if (before == 0) {
      overrunning = RunRecords.overrunning(run, job.ticks().after(from));
      return due - 1;
    }
    return due;
  }

  /** Returns whether a later tick has become due. */
  boolean isOverrunning() {
    return overrunning != null;
  }

  /** Returns the record that shows an exceeded limit or an overrun, or null if there is neither. */
  @Nullable Run lateRecord() {
    return overLimit != null ? overLimit : overrunning;
  }
}
