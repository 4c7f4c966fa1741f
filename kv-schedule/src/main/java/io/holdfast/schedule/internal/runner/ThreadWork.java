package io.holdfast.schedule.internal.runner;

import io.holdfast.kv.internal.InterruptibleTask;
import io.holdfast.kv.internal.logging.Log;
import io.holdfast.kv.internal.logging.Printable;
import io.holdfast.kv.internal.text.DurationText;
import io.holdfast.kv.time.Scheduler;
import io.holdfast.schedule.Run;
import io.holdfast.schedule.Work;
import io.holdfast.schedule.internal.model.RunningWork;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Runs a blocking job on one of the scheduler's threads. */
public final class ThreadWork implements RunningWork {
  /** How long an interrupted job may keep running before its stack trace is logged. */
  private static final Duration GRACE = Duration.ofSeconds(1);

  private static final Log log = Log.of(ThreadWork.class);

  private final String job;
  private final Run run;
  private final InterruptibleTask execution;
  private final CompletableFuture<Void> ended = new CompletableFuture<>();

  private ThreadWork(String job, Run run, Scheduler scheduler) {
    this.job = job;
    this.run = run;
    this.execution = new InterruptibleTask(scheduler, GRACE, this::logOverrun);
  }

  public static RunningWork start(String job, Work work, Scheduler scheduler, Run run) {
    var started = new ThreadWork(job, run, scheduler);
    scheduler.execute(() -> started.run(work));
    return started;
  }

  private void run(Work work) {
    Throwable failure = null;
    execution.enter();
    try {
      work.run(run);
    } catch (Throwable thrown) {
      failure = thrown;
    }
    execution.exit();
    // The job may have interrupted itself, and the thread belongs to the scheduler.
    Thread.interrupted();
    if (failure == null) {
      ended.complete(null);
    } else {
      ended.completeExceptionally(Printable.forFuture(failure));
    }
  }

  @Override
  public void interrupt() {
    execution.stop();
  }

  private void logOverrun(Throwable stack) {
    log.error(
        "Job '{}' is still running {} after being interrupted; only token {} protects its writes",
        job,
        DurationText.display(GRACE),
        run.token(),
        stack);
  }

  @Override
  public CompletableFuture<Void> ended() {
    return ended;
  }
}
