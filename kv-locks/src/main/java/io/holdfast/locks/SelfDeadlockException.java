package io.holdfast.locks;

import io.holdfast.kv.FencingToken;
import io.holdfast.kv.HoldfastException;

/**
 * Thrown when a thread would wait for a lock that it already holds. See {@link Mutex} and {@link ReadWriteLock} for the cases that are detected.
 */
public final class SelfDeadlockException extends HoldfastException {
  private static final long serialVersionUID = 1;

  private final String lock;
  private final FencingToken token;

  SelfDeadlockException(String lock, FencingToken token) {
    this(
        "lock '" + lock + "', which it holds itself",
        "use the hold it has, or release it first",
        lock,
        token);
  }

  private SelfDeadlockException(String what, String advice, String lock, FencingToken token) {
    super(
        "thread '"
            + Thread.currentThread().getName()
            + "' would wait for "
            + what
            + " with token "
            + token
            + ": "
            + advice);
    this.lock = lock;
    this.token = token;
  }

  /** A thread wanted to write what it reads. */
  static SelfDeadlockException ofReader(String lock, FencingToken token) {
    return new SelfDeadlockException(
        "the write lock of '" + lock + "', which it holds itself to read",
        "release that first, and read again what may have changed",
        lock,
        token);
  }

  /** A thread wanted to read or write what it writes. */
  static SelfDeadlockException ofWriter(String lock, FencingToken token) {
    return new SelfDeadlockException(
        "read-write lock '" + lock + "', which it holds itself to write",
        "use the hold it has, downgrade it, or release it first",
        lock,
        token);
  }

  /**
 * {@return the name of the lock}
 */
  public String lock() {
    return lock;
  }

  /**
 * {@return the token of the thread's existing hold}
 */
  public FencingToken token() {
    return token;
  }
}
