package io.holdfast.locks;

import io.holdfast.kv.FencingToken;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when a thread uses a {@link ThreadOwnedLock} that it never locked or has lost. After a
 * loss, other clients may have held the lock.
 */
public final class LockOwnershipException extends IllegalMonitorStateException {
  private static final long serialVersionUID = 1;

  private final String lock;
  private final @Nullable LossReason reason;

  /**
   * Creates the exception for a thread that has not locked the lock.
   *
   * @param lock the lock name
   */
  public LockOwnershipException(String lock) {
    super(
        "lock '"
            + lock
            + "' is not locked by thread '"
            + Thread.currentThread().getName()
            + "': only the thread that locked it can unlock it or read its token");
    this.lock = lock;
    this.reason = null;
  }

  /**
   * Creates the exception for a hold that was lost before it was unlocked.
   *
   * @param lock the lock name
   * @param token the token of the hold
   * @param reason why it was lost
   */
  public LockOwnershipException(String lock, FencingToken token, LossReason reason) {
    super(
        "lock '"
            + lock
            + "' with token "
            + token
            + " was lost before it was unlocked, and others may have held it meanwhile: "
            + reason.describe());
    this.lock = lock;
    this.reason = reason;
  }

  /** {@return the name of the lock} */
  public String lock() {
    return lock;
  }

  /** {@return why the lock was lost, or empty if this thread never locked it} */
  public Optional<LossReason> lossReason() {
    return Optional.ofNullable(reason);
  }
}
