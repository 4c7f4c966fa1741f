package io.holdfast.locks.internal.hold;

import io.holdfast.kv.Waiting;
import io.holdfast.locks.Hold;
import io.holdfast.locks.HoldState;
import io.holdfast.locks.LockLostException;
import io.holdfast.locks.LossReason;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Records that work runs under a hold, so that closing the client does not hand the lock over
 * (guarantee G48). A plain handle counts as work unless the closing thread has acquired it. The
 * work ends when the hold is released.
 *
 * <p>Thread-safe. A closing client ends the hold and then calls {@link #isRunning}. That shares a
 * monitor with {@link #tryBegin}, so work is either seen or does not start.
 */
public final class HoldWork {
  private enum Kind {
    NONE,
    /** The lock client waits for it, and reports it. */
    TASK,
    /** Its own recipe waits for it, and reports it. */
    SUPERVISED
  }

  /** How the work has ended. */
  enum Outcome {
    STOPPED,
    /** Its stage was cancelled, so it may run on, and its end will never be known. */
    UNKNOWN
  }

  final CompletableFuture<Outcome> outcome = new CompletableFuture<>();

  private final Hold hold;
  private volatile Kind kind = Kind.NONE;
  private volatile @Nullable Thread thread;

  HoldWork(Hold hold) {
    this.hold = hold;
  }

  /** Returns the record of a hold. For an application's own {@code Hold}, it has no effect. */
  public static HoldWork of(Hold hold) {
    return hold instanceof HeldLock own ? own.work : new HoldWork(hold);
  }

  /** Records the thread that has requested the hold. Called before it receives the handle. */
  void acquiredBy(Thread caller) {
    thread = caller;
  }

  /** Counts the handle as a task if a thread other than {@code closing} has acquired it. */
  synchronized void assumeTaskUnlessAcquiredBy(Thread closing) {
    if (kind == Kind.NONE && thread != null && thread != closing) {
      kind = Kind.TASK;
    }
  }

  /** Begins a task on this thread. Returns false if the client has closed since the grant. */
  public synchronized boolean tryBegin() {
    if (hold instanceof HeldLock
        && hold.state() instanceof HoldState.Lost lost
        && lost.reason() instanceof LossReason.Closed) {
      return false;
    }
    kind = Kind.TASK;
    thread = Thread.currentThread();
    return true;
  }

  /** Calls {@link #tryBegin}, and throws {@link LockLostException} if the task must not start. */
  public void begin() {
    if (!tryBegin()) {
      throw notStarted();
    }
  }

  LockLostException notStarted() {
    return new LockLostException(
        hold.name(), hold.token(), hold.state(), LockLostException.Outcome.NOT_COMMITTED);
  }

  /** Begins the work of a leader, job or partition, for which the lock client does not wait. */
  public void beginSupervised() {
    kind = Kind.SUPERVISED;
    thread = null;
  }

  /** Records that the task has left its thread, and continues as a stage. */
  public void continueAsStage() {
    thread = null;
  }

  /** Records how the stage has ended. One that a loss has cancelled may still be working. */
  public void stageEnded(@Nullable Throwable error) {
    if (error != null
        && Waiting.causeOf(error) instanceof CancellationException
        && hold.state() instanceof HoldState.Lost) {
      outcome.complete(Outcome.UNKNOWN);
    }
  }

  /**
   * Records that the work has stopped, unless its stage was cancelled. A kept lock is then
   * released.
   */
  public void end() {
    outcome.complete(Outcome.STOPPED);
  }

  /** Returns whether work has begun, and is not known to have stopped. */
  synchronized boolean isRunning() {
    return kind != Kind.NONE && outcome.getNow(Outcome.UNKNOWN) != Outcome.STOPPED;
  }

  boolean isTask() {
    return kind == Kind.TASK;
  }

  boolean isOnCurrentThread() {
    return thread == Thread.currentThread();
  }
}
