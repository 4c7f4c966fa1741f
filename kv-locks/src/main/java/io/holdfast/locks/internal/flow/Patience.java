package io.holdfast.locks.internal.flow;

/**
 * Predicts how long a caller will wait. That is its timeout, unless recent callers with such a
 * timeout cancelled earlier, as {@code orTimeout} does. Times are in nanoseconds. Not thread-safe.
 */
public final class Patience {
  private final RecentMax cancelledAfter = new RecentMax();
  private long cancelledTimeout;

  /** Records that a caller with {@code timeout} cancelled after waiting for {@code age}. */
  public void cancelled(long timeout, long age) {
    cancelledAfter.add(age);
    cancelledTimeout = timeout;
  }

  /** Returns the predicted total wait of a caller with {@code timeout}. */
  public long of(long timeout) {
    // Not equality, because callers often pass the time that is left of a deadline.
    boolean similar = timeout / 2 < cancelledTimeout && cancelledTimeout / 2 < timeout;
    return similar ? Math.min(timeout, cancelledAfter.get()) : timeout;
  }
}
