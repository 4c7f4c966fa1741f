package io.holdfast.locks.internal.mutex;

import io.holdfast.kv.internal.InterruptibleTask;
import io.holdfast.kv.internal.logging.Log;
import io.holdfast.locks.GuardedTask;
import io.holdfast.locks.HoldState;
import io.holdfast.locks.LockLostException;
import io.holdfast.locks.LockLostException.Outcome;
import io.holdfast.locks.LossReason;
import io.holdfast.locks.MutexHandle;
import io.holdfast.locks.internal.hold.HoldWaits;
import io.holdfast.locks.internal.hold.HoldWork;
import io.holdfast.locks.internal.session.Session;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Runs a task on the calling thread, and interrupts it if the lock is lost. */
public final class GuardedSection {
  private static final Log log = Log.of(GuardedSection.class);

  private final MutexHandle held;
  private final Duration doubtTimeout;
  private final InterruptibleTask execution;

  public GuardedSection(Session session, MutexHandle held) {
    this.execution = new InterruptibleTask(session.scheduler, session.margin, this::logOverrun);
    this.held = held;
    this.doubtTimeout = session.options.closeTimeout();
  }

  public <T extends @Nullable Object, X extends Exception> T run(GuardedTask<T, X> task)
      throws X, InterruptedException {
    HoldWork.of(held).begin();
    execution.enter();
    held.onLost(reason -> execution.stop());
    T result;
    try {
      result = task.run(held);
    } catch (Throwable thrown) {
      execution.exit();
      if (isLost()) {
        var lost = new LockLostException(held.name(), held.token(), held.state());
        lost.addSuppressed(thrown);
        throw lost;
      }
      throw thrown;
    }
    execution.exit();
    if (isLost()) {
      throw new LockLostException(held.name(), held.token(), held.state(), Outcome.COMMITTED);
    }
    return result;
  }

  /** Counts a hold that stays in doubt as lost, but not one that the task released. */
  private boolean isLost() {
    return !HoldWaits.awaitHeld(held, doubtTimeout)
        && !(held.state() instanceof HoldState.Released);
  }

  private void logOverrun(Throwable stack) {
    if (held.state() instanceof HoldState.Lost lost && lost.reason() instanceof LossReason.Closed) {
      return; // The client keeps the lock, and reports the task itself.
    }
    log.error(
        "Lock '{}' was lost, but its task is still running; only token {} protects its writes",
        held.name(),
        held.token(),
        stack);
  }
}
