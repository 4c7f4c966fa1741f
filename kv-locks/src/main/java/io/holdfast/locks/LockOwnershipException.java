package io.holdfast.locks;

import io.holdfast.kv.FencingToken;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when a thread uses a {@link ThreadOwnedLock} that it never locked or has lost. After a loss, other clients may have held the lock.
 */
public final class LockOwnershipException extends IllegalMonitorStateException {
  private static final long serialVersionUID = 1;

  private final String lock;
  private final @Nullable LossReason reason;

  private LockOwnershipException(String lock, String what, @Nullable LossReason reason) {
    super("lock '" + lock + "' " + what);
    this.lock = lock;
    this.reason = reason;
  }

  /** The calling thread has not locked {@code lock}. */
  static LockOwnershipException notLocked(String lock) {
    return new LockOwnershipException(
        lock,
        "is not locked by thread '"
            + Thread.currentThread().getName()
            + "': only the thread that locked it can unlock it or ask for its token",
        null);
  }

  /** The calling thread's hold was lost before it was given back. */
  static LockOwnershipException lost(String lock, FencingToken token, LossReason reason) {
    return new LockOwnershipException(
        lock,
        "with token "
            + token
            + " was lost before it was unlocked, and others may have held it meanwhile: "
            + reason.describe(),
        reason);
  }

  /**
 * {@return the name of the lock}
 */
  public String lock() {
    return lock;
  }

  /**
 * {@return why the lock was lost, or empty if this thread never locked it}
 */
  public Optional<LossReason> lossReason() {
    return Optional.ofNullable(reason);
  }
}
