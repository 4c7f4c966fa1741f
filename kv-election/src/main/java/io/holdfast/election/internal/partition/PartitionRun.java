package io.holdfast.election.internal.partition;

import io.holdfast.election.Leadership;
import io.holdfast.election.StoppableTask;
import io.holdfast.election.internal.CampaignBackoff;
import io.holdfast.election.internal.MutexLeadership;
import io.holdfast.election.internal.PartitionHold;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.internal.InterruptibleTask;
import io.holdfast.kv.internal.Supervisor;
import io.holdfast.kv.time.DurationText;
import io.holdfast.kv.time.Scheduler;
import io.holdfast.locks.Hold;
import io.holdfast.locks.internal.hold.HeldLock;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Calls the task of one partition during one term. No call starts after {@link #stop}. Thread-safe;
 * the backoff needs no lock because calls are sequential.
 */
final class PartitionRun implements StoppableTask.Stop {
  private static final Logger log = LoggerFactory.getLogger(PartitionRun.class);

  /** After this many units of patience, a call has stalled, and a long-running task works. */
  private static final int LASTING = 3;

  /** Fewer consecutive failures are not worth a write to the store. */
  private static final int NOTABLE_FAILURES = 3;

  private final Tasks tasks;
  private final TaskForm form;
  private final String partition;
  private final Leadership term;
  private final Hold hold;
  private final Scheduler scheduler;
  private final Runnable call;
  private final InterruptibleTask execution;
  private final CampaignBackoff backoff;

  private boolean waiting;
  private boolean running;

  /** When the call began to wait or to run. */
  private long sinceNanos;

  private int failures;
  private long firstFailureNanos;
  private String error = "";
  private @Nullable Runnable afterwards;
  private Scheduler.Cancellation timer = () -> {};
  private volatile boolean overdue;

  PartitionRun(Tasks tasks, String partition, Leadership term, Supervisor supervisor) {
    this.tasks = tasks;
    this.form = tasks.form;
    this.partition = partition;
    this.term = term;
    this.hold = MutexLeadership.holdOf(term);
    this.scheduler = supervisor.scheduler();
    this.call = supervisor.guard(this::call);
    this.execution = new InterruptibleTask(scheduler, form.grace(), this::interruptAgain);
    this.backoff = new CampaignBackoff(tasks.options);
  }

  void submit() {
    synchronized (this) {
      waiting = true;
      sinceNanos = scheduler.clock().nanos();
    }
    tasks.pool.submit(call);
  }

  private void call() {
    if (!term.isLeader()) {
      // After a wall-clock jump a renewal would revive the term with no task running.
      var unused = term.resignAsync();
      return;
    }
    if (!enter()) {
      return;
    }
    boolean worked = false;
    Throwable failure = null;
    try {
      backoff.begin();
      worked = PartitionHold.call(hold, () -> form.call().run(partition, hold, this));
    } catch (Throwable thrown) {
      failure = thrown;
    }
    Runnable whenStopped = exit();
    if (whenStopped != null) {
      logWhileStopping(failure);
      whenStopped.run();
    } else if (failure != null) {
      failed(failure);
      callAfter(backoff.end());
    } else if (form.idlePause() == null) {
      works();
      callAfter(backoff.end());
    } else {
      works();
      backoff.reset();
      callAfter(worked ? Duration.ZERO : form.idlePause());
    }
  }

  private synchronized boolean enter() {
    waiting = false;
    sinceNanos = scheduler.clock().nanos();
    running = afterwards == null && execution.tryEnter();
    return running;
  }

  private synchronized @Nullable Runnable exit() {
    running = false;
    execution.exit();
    timer.cancel();
    return afterwards;
  }

  private void callAfter(Duration pause) {
    if (pause.isZero()) {
      submit();
      return;
    }
    synchronized (this) {
      if (afterwards == null) {
        timer = scheduler.schedule(pause, this::submit);
      }
    }
  }

  private void failed(Throwable failure) {
    if (!term.isLeader()) {
      logWhileStopping(failure);
      return;
    }
    tasks.events.taskFailed();
    log.error("The task of '{}' failed in epoch {}", hold.name(), term.epoch(), failure);
    count(failure.toString());
  }

  private synchronized void count(String text) {
    error = text.substring(0, Math.min(text.length(), Notes.MAX_DETAIL_LENGTH));
    if (failures++ == 0) {
      firstFailureNanos = sinceNanos;
      return;
    }
    long now = scheduler.clock().nanos();
    if (now - firstFailureNanos >= tasks.patienceNanos) {
      tasks.keepsFailing(partition, error, now);
    }
  }

  private synchronized void works() {
    failures = 0;
    tasks.works(partition);
  }

  /** Returns the present trouble, if any. Called once a second. */
  synchronized Optional<Notes.Note> note(long now) {
    if (overdue) {
      return note(Notes.Kind.OVERDUE, "");
    }
    if ((running || waiting) && now - sinceNanos >= LASTING * tasks.patienceNanos) {
      if (form.idlePause() != null) {
        return note(running ? Notes.Kind.SLOW : Notes.Kind.STARVED, "");
      }
      works();
    }
    return failures >= NOTABLE_FAILURES && !tasks.hasFailed(partition)
        ? note(Notes.Kind.RETRYING, error)
        : Optional.empty();
  }

  private Optional<Notes.Note> note(Notes.Kind kind, String detail) {
    return Optional.of(new Notes.Note(kind, partition, detail));
  }

  private void logWhileStopping(@Nullable Throwable failure) {
    if (failure == null) {
      return;
    }
    if (!(failure instanceof InterruptedException)) {
      log.warn("The task of '{}' failed while stopping", hold.name(), failure);
    } else if (Arrays.stream(failure.getStackTrace())
        .anyMatch(frame -> frame.getClassName().equals(Waiting.class.getName()))) {
      log.warn(
          "The task of '{}' was interrupted in a call to the store, so a write may be lost or late;"
              + " to save progress before a move, use repeat or runUntilStopped",
          hold.name());
    }
  }

  /**
   * Stops the task, and runs {@code whenStopped} once it has returned.
   *
   * @param planned whether the hold is still valid, so that the current call may finish
   */
  void stop(boolean planned, Runnable whenStopped) {
    tasks.pool.withdraw(call);
    synchronized (this) {
      afterwards = whenStopped;
      timer.cancel();
      if (running) {
        if (planned && !form.needsInterrupt()) {
          timer = scheduler.schedule(form.grace(), execution::stop);
        } else {
          execution.stop();
        }
        return;
      }
    }
    whenStopped.run();
  }

  /** Runs under the lock of {@link #execution}, so it must not take this object's lock. */
  private void interruptAgain(Throwable stack) {
    if (!overdue) {
      overdue = true;
      HeldLock.dismiss(hold);
      log.error(
          "The task of '{}' is still running {} after being interrupted; its partition cannot move"
              + " until it returns",
          hold.name(),
          DurationText.display(form.grace()),
          stack);
    }
    execution.stop();
  }

  @Override
  public boolean requested() {
    return !term.isLeader();
  }

  boolean isWorker() {
    return execution.isCurrentThread();
  }
}
