package io.holdfast.locks;

import io.holdfast.kv.FencingToken;
import io.holdfast.kv.HoldfastException;

/**
 * Thrown when a thread would wait for a lock that it already holds. See {@link Mutex} and {@link
 * ReadWriteLock} for the cases that are detected.
 */
public final class SelfDeadlockException extends HoldfastException {
  private static final long serialVersionUID = 1;

  private final String lock;
  private final FencingToken token;

  /**
   * Creates the exception for the calling thread.
   *
   * @param lock the lock name
   * @param token the token of the thread's existing hold
   * @param remedy how to avoid the deadlock
   */
  public SelfDeadlockException(String lock, FencingToken token, String remedy) {
    super(
        "thread '"
            + Thread.currentThread().getName()
            + "' would wait for lock '"
            + lock
            + "', which it already holds with token "
            + token
            + ": "
            + remedy);
    this.lock = lock;
    this.token = token;
  }

  /** {@return the name of the lock} */
  public String lock() {
    return lock;
  }

  /** {@return the token of the thread's existing hold} */
  public FencingToken token() {
    return token;
  }
}
