package io.holdfast.election;

import io.holdfast.kv.time.Offer;
import io.holdfast.kv.time.Scheduler;
import io.holdfast.locks.LocksOptions;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a leader task during one term, repeating it if the policy says so. No run starts after revocation. The backoff needs no lock because runs are sequential.
 */
final class TaskRun {
  private static final Logger log = LoggerFactory.getLogger(TaskRun.class);

  private final LeaderTask task;
  private final RunPolicy policy;
  private final Scheduler scheduler;
  private final Executor threads;
  private final Duration grace;
  private final TermLoop loop;
  private final Leadership term;
  private final Setbacks setbacks;

  private @Nullable Thread worker;
  private boolean revoked;
  private Runnable afterwards = () -> {};
  private Scheduler.Cancellation report = () -> {};

  TaskRun(LeaderTask task, RunPolicy policy, LocksOptions options, TermLoop loop, Leadership term) {
    this.task = task;
    this.policy = policy;
    this.scheduler = options.scheduler();
    this.threads = policy.threads().orElse(scheduler);
    this.grace =
        policy
            .grace()
            .orElse(
                Duration.ofNanos((long) (options.leaseTtl().toNanos() * options.safetyMargin())));
    this.loop = loop;
    this.term = term;
    this.setbacks = new Setbacks(options);
  }

  void begin() {
    setbacks.begin();
    try {
      Offer.to(threads, this::run);
    } catch (RejectedExecutionException full) {
      goOn(full);
    }
  }

  private void run() {
    if (!enter()) {
      return;
    }
    Throwable failure = null;
    try {
      task.run(term);
    } catch (Throwable thrown) {
      failure = thrown;
    }
    if (leave()) {
      noteEnd(failure);
      afterwards.run();
    } else {
      goOn(failure);
    }
  }

  /** False when the term is over. */
  private synchronized boolean enter() {
    if (!revoked) {
      worker = Thread.currentThread();
    }
    return !revoked;
  }

  /** Whether the term is over. */
  private synchronized boolean leave() {
    worker = null;
    report.cancel();
    if (revoked) {
      // Our own interruption has done its work; the thread is given back without it.
      Thread.interrupted();
    }
    return revoked;
  }

  private void noteEnd(@Nullable Throwable failure) {
    if (failure != null && !(failure instanceof InterruptedException)) {
      log.warn("The leader's task in election '{}' failed at its end", term.election(), failure);
    }
  }

  /**
 * Applies the policy after the task ended by itself or could not start.
 */
  private void goOn(@Nullable Throwable failure) {
    if (!term.isLeader()) {
      // The task saw that it was not leading. After a wall-clock jump a renewal would revive the term with no task running, so resign.
      noteEnd(failure);
      var unused = term.resignAsync();
      return;
    }
    var next = failure == null ? policy.whenReturned() : policy.whenFailed();
    if (failure != null) {
      log.error(
          "The leader's task in election '{}' failed in epoch {}; what follows: {}",
          term.election(),
          term.epoch(),
          next,
          failure);
    }
    if (next == RunPolicy.Then.RUN_AGAIN) {
      scheduler.schedule(setbacks.end(), this::begin);
    } else {
      var unused = next == RunPolicy.Then.CLOSE ? loop.close() : loop.resign();
    }
  }

  /**
 * Interrupts the task, and runs {@code whenEnded} once it has stopped.
 */
  void revoke(Runnable whenEnded) {
    if (!interrupted(whenEnded)) {
      whenEnded.run();
    }
  }

  private synchronized boolean interrupted(Runnable whenEnded) {
    revoked = true;
    afterwards = whenEnded;
    Thread running = worker;
    if (running != null) {
      running.interrupt();
      report = scheduler.schedule(grace, this::reportIfRunning);
    }
    return running != null;
  }

  private synchronized void reportIfRunning() {
    Thread running = worker;
    if (running != null) {
      var stack = new Throwable("the task is here");
      stack.setStackTrace(running.getStackTrace());
      log.error(
          "The leader's task in election '{}' still runs {} ms after its interruption; only epoch {} protects what it does",
          term.election(),
          grace.toMillis(),
          term.epoch(),
          stack);
    }
  }

  synchronized boolean isWorker() {
    return Thread.currentThread() == worker;
  }
}
