package io.holdfast.locks.internal.hold;

import io.holdfast.kv.FencingToken;
import io.holdfast.kv.Waiting;
import io.holdfast.locks.Hold;
import io.holdfast.locks.HoldState;
import io.holdfast.locks.LockLostException;
import io.holdfast.locks.LockOwnershipException;
import io.holdfast.locks.LossReason;
import io.holdfast.locks.ReleaseOutcome;
import io.holdfast.locks.ThreadOwnedLock;
import io.holdfast.locks.internal.hold.ThreadHolds.OwnHold;
import io.holdfast.locks.internal.hold.ThreadHolds.Source;
import io.holdfast.locks.internal.session.Session;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Adapts a mutex, or one side of a read-write lock, to the {@code Lock} interface. {@link
 * ThreadHolds} tracks the owning threads.
 */
public final class LockView implements ThreadOwnedLock {
  /** Starts a call for a thread that will block on it. */
  public interface Acquire {
    /** Queues if {@code timeout} is positive, and waits for an answer for at most {@code limit}. */
    CompletableFuture<? extends Optional<? extends Hold>> begin(Duration timeout, Duration limit);
  }

  private final Session session;
  private final ThreadHolds holds;
  private final String name;
  private final Source source;
  private final Acquire acquire;
  private final Supplier<CompletableFuture<Boolean>> locked;

  /**
   * Creates a view.
   *
   * @param locked reads whether anyone holds the lock
   */
  public LockView(
      HoldRegistry registry,
      String name,
      Source source,
      Acquire acquire,
      Supplier<CompletableFuture<Boolean>> locked) {
    this.session = registry.session();
    this.holds = registry.threadHolds();
    this.name = name;
    this.source = source;
    this.acquire = acquire;
    this.locked = locked;
  }

  @Override
  public void lock() {
    if (!reenter()) {
      enter(uninterrupted(acquire.begin(Session.NEVER, Session.NEVER)).orElseThrow());
    }
  }

  @Override
  public void lockInterruptibly() throws InterruptedException {
    if (!tryLock(Session.NEVER)) {
      throw new IllegalStateException("an unlimited wait for lock '" + name + "' timed out");
    }
  }

  @Override
  public boolean tryLock() {
    return reenter()
        || entered(uninterrupted(acquire.begin(Duration.ZERO, session.options.leaseTtl())));
  }

  @Override
  public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
    return tryLock(Duration.ofNanos(unit.toNanos(time)));
  }

  private boolean tryLock(Duration timeout) throws InterruptedException {
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
    return reenter()
        || entered(
            Acquirer.await(
                acquire.begin(timeout, Acquirer.limit(timeout)),
                held -> held.ifPresent(Acquirer::releaseUnclaimed)));
  }

  /**
   * Returns the hold under which the calling thread believes it is working, or null.
   *
   * @throws LockLostException if that hold has ended
   */
  public @Nullable Hold activeHold() {
    OwnHold own = active();
    return own == null ? null : own.held;
  }

  private @Nullable OwnHold active() {
    OwnHold own = current();
    if (own != null && !isHeld(own)) {
      // A new hold would give the enclosing code a new token for the data that it read before.
      throw new LockLostException(
          name,
          own.held.token(),
          own.held.state(),
          "this thread cannot lock it again until it has called unlock() or isHeldByCurrentThread()");
    }
    return own;
  }

  private @Nullable OwnHold current() {
    OwnHold own = holds.current(name, source);
    return own == null || own.isDisowned() ? null : own;
  }

  private static void disown(OwnHold own) {
    own.disown();
    if (!own.isOver()) {
      // A later renewal would revive a hold that is in doubt, and nobody would unlock it.
      var _ = own.held.releaseAsync();
    } else if (own.held instanceof HeldLock lost) {
      // The thread may skip its unlock, and its transaction must not commit either way.
      lost.deferred().offerToCaller();
    }
  }

  private boolean isHeld(OwnHold own) {
    return HoldWaits.awaitHeld(own.held, session.options.closeTimeout());
  }

  /** Re-enters the lock and returns true if this thread already owns it. */
  private boolean reenter() {
    OwnHold own = active();
    if (own != null) {
      own.entries = Math.incrementExact(own.entries);
    }
    return own != null;
  }

  private boolean entered(Optional<? extends Hold> granted) {
    granted.ifPresent(this::enter);
    return granted.isPresent();
  }

  private void enter(Hold granted) {
    var _ = holds.enter(Acquirer.entered(granted), source);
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
    if (--own.entries == 0) {
      holds.leave(own);
      own.held.close();
    }
    if (own.held.state() instanceof HoldState.Lost lost) {
      throw new LockOwnershipException(name, own.held.token(), lost.reason());
    }
    if (foundNothingToRelease(own.held)) {
      throw new LockOwnershipException(name, own.held.token(), new LossReason.Forced());
    }
    if (own.isDisowned()) {
      throw new LockOwnershipException(name);
    }
  }

  /** Returns whether the release discovered an eviction that had not been noticed. */
  private static boolean foundNothingToRelease(Hold held) {
    return held.state() instanceof HoldState.Released
        && held.releaseAsync()
                .exceptionally(refused -> ReleaseOutcome.RELEASED)
                .getNow(ReleaseOutcome.RELEASED)
            == ReleaseOutcome.LOST;
  }

  @Override
  public FencingToken currentToken() {
    return currentHold().token();
  }

  @Override
  public Hold currentHold() {
    return own().held;
  }

  @Override
  public boolean isHeldByCurrentThread() {
    return getHoldCount() > 0;
  }

  @Override
  public int getHoldCount() {
    OwnHold own = current();
    if (own != null && !isHeld(own)) {
      disown(own);
      return 0;
    }
    return own == null ? 0 : own.entries;
  }

  @Override
  public boolean isLocked() {
    try {
      return uninterrupted(locked.get());
    } finally {
      // A guard may skip the unlock after either outcome.
      OwnHold own = current();
      if (own != null && own.isOver()) {
        disown(own);
      }
    }
  }

  private OwnHold own() {
    OwnHold own = holds.current(name, source);
    if (own == null) {
      throw new LockOwnershipException(name);
    }
    return own;
  }

  @Override
  public Condition newCondition() {
    throw new UnsupportedOperationException(
        "lock '" + name + "' does not support conditions; watch a key to wait for other processes");
  }

  @Override
  public String toString() {
    return "lock '" + name + "' of the calling thread";
  }
}
