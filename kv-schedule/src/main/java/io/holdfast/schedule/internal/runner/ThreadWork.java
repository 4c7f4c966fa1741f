package io.holdfast.schedule.internal.runner;

import io.holdfast.kv.time.Scheduler;
import io.holdfast.schedule.Run;
import io.holdfast.schedule.Work;
import io.holdfast.schedule.internal.model.RunningWork;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Work that keeps a thread. Guarded by itself: the thread is interrupted only between the begin and
 * the end of the work, and goes on without the interruption.
 */
public final class ThreadWork implements RunningWork {
  /** How long work may take to obey its interruption before the log names it. */
  private static final Duration GRACE = Duration.ofSeconds(1);

  private static final Logger log = LoggerFactory.getLogger(ThreadWork.class);

  private final String job;
  private final Run run;
  private final Scheduler scheduler;
  private final CompletableFuture<Void> ended = new CompletableFuture<>();
  private @Nullable Thread worker;
  private boolean interrupted;
  private Scheduler.Cancellation report = () -> {};

  private ThreadWork(String job, Run run, Scheduler scheduler) {
    this.job = job;
    this.run = run;
    this.scheduler = scheduler;
  }

  public static RunningWork start(String job, Work work, Scheduler scheduler, Run run) {
    var started = new ThreadWork(job, run, scheduler);
    scheduler.execute(() -> started.run(work));
    return started;
  }

  private void run(Work work) {
    Throwable failure = null;
    begin();
    try {
      work.run(run);
    } catch (Throwable thrown) {
      failure = thrown;
    }
    end();
    if (failure == null) {
      ended.complete(null);
    } else {
      ended.completeExceptionally(failure);
    }
  }

  private synchronized void begin() {
    worker = Thread.currentThread();
    if (interrupted) {
      worker.interrupt();
    }
  }

  private synchronized void end() {
    worker = null;
    report.cancel();
    Thread.interrupted();
  }

  @Override
  public synchronized void interrupt() {
    if (!interrupted) {
      interrupted = true;
      report = scheduler.schedule(GRACE, this::reportIfRunning);
    }
    if (worker != null) {
      worker.interrupt();
    }
  }

  private synchronized void reportIfRunning() {
    Thread running = worker;
    if (running != null) {
      var stack = new Throwable("the job is here");
      stack.setStackTrace(running.getStackTrace());
      log.error(
          "Job '{}' still runs {} ms after its interruption; only token {} protects what it does",
          job,
          GRACE.toMillis(),
          run.token(),
          stack);
    }
  }

  @Override
  public CompletableFuture<Void> ended() {
    return ended;
  }
}
