package io.holdfast.locks.internal.mutex;

import io.holdfast.kv.FencingToken;
import io.holdfast.kv.Waiting;
import io.holdfast.locks.HoldState;
import io.holdfast.locks.LockLostException;
import io.holdfast.locks.LockOwnershipException;
import io.holdfast.locks.LossReason;
import io.holdfast.locks.MutexHandle;
import io.holdfast.locks.ReleaseOutcome;
import io.holdfast.locks.ThreadOwnedLock;
import io.holdfast.locks.internal.hold.ThreadHolds;
import io.holdfast.locks.internal.hold.ThreadHolds.OwnHold;
import io.holdfast.locks.internal.hold.ThreadHolds.Source;
import io.holdfast.locks.internal.session.Session;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;

/** Adapts a mutex to the {@code Lock} interface. {@link ThreadHolds} tracks the owning thread. */
final class MutexLockView implements ThreadOwnedLock {
  private final QueuedMutex mutex;
  private final ThreadHolds holds;

  MutexLockView(QueuedMutex mutex, ThreadHolds holds) {
    this.mutex = mutex;
    this.holds = holds;
  }

  @Override
  public void lock() {
    if (!entersAgain()) {
      enter(uninterrupted(mutex.begin(Session.NEVER)));
    }
  }

  @Override
  public void lockInterruptibly() throws InterruptedException {
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
    if (!entersAgain()) {
      enter(mutex.acquire(Session.NEVER));
    }
  }

  @Override
  public boolean tryLock() {
    return entersAgain() || entered(uninterrupted(mutex.beginTry()));
  }

  @Override
  public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
    if (entersAgain()) {
      return true;
    }
    return entered(
        time <= 0 ? mutex.tryAcquire() : mutex.tryAcquire(Duration.ofNanos(unit.toNanos(time))));
  }

  /** Re-enters the lock and returns true if this thread already owns it. */
  private boolean entersAgain() {
    OwnHold own = holds.current(mutex.name());
    if (own == null || own.source != Source.LOCK_VIEW) {
      return false;
    }
    if (!own.held.held()) {
      throw new LockLostException(mutex.name(), own.held.token(), own.held.state());
    }
    own.enterAgain();
    return true;
  }

  private boolean entered(Optional<MutexHandle> granted) {
    granted.ifPresent(this::enter);
    return granted.isPresent();
  }

  private void enter(MutexHandle granted) {
    var unused = holds.enter(granted, Source.LOCK_VIEW);
  }

  private static <T> T uninterrupted(CompletableFuture<T> answer) {
    boolean interrupted = false;
    try {
      while (true) {
        try {
          return Waiting.on(answer);
        } catch (InterruptedException e) {
          interrupted = true;
        }
      }
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  @Override
  public void unlock() {
    OwnHold own = own();
    if (own.exit()) {
      holds.leave(own);
      own.held.close();
    }
    if (own.held.state() instanceof HoldState.Lost lost) {
      throw new LockOwnershipException(mutex.name(), own.held.token(), lost.reason());
    }
    if (foundNothingToRelease(own.held)) {
      throw new LockOwnershipException(mutex.name(), own.held.token(), new LossReason.Forced());
    }
  }

  /** Returns whether the release discovered an eviction that had not been noticed. */
  private static boolean foundNothingToRelease(MutexHandle held) {
    return held.state() instanceof HoldState.Released
        && held.releaseAsync()
                .exceptionally(refused -> ReleaseOutcome.RELEASED)
                .getNow(ReleaseOutcome.RELEASED)
            == ReleaseOutcome.LOST;
  }

  @Override
  public FencingToken currentToken() {
    return own().held.token();
  }

  @Override
  public boolean isHeldByCurrentThread() {
    OwnHold own = holds.current(mutex.name());
    return own != null && own.source == Source.LOCK_VIEW && own.held.held();
  }

  private OwnHold own() {
    OwnHold own = holds.current(mutex.name());
    if (own == null || own.source != Source.LOCK_VIEW) {
      throw new LockOwnershipException(mutex.name());
    }
    return own;
  }

  @Override
  public Condition newCondition() {
    throw new UnsupportedOperationException(
        "lock '"
            + mutex.name()
            + "' does not support conditions; watch a key to wait for other processes");
  }

  @Override
  public String toString() {
    return "lock '" + mutex.name() + "' of the calling thread";
  }
}
