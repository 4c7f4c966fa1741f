package io.holdfast.raft.storage;

/**
 * Counts log writes and coordinates wakeups of the maintenance thread. The single writer increments
 * and then reads {@code parked}; the maintenance thread sets it and then reads the count, so no
 * wakeup is lost.
 */
final class WriteCount {
  private volatile long writes;
  private volatile boolean parked;

  /** Counts a write and returns whether the maintenance thread must be woken. */
  @SuppressWarnings("NonAtomicVolatileUpdate") // single writer
  boolean count() {
    writes++;
    return parked;
  }

  long get() {
    return writes;
  }

  /** Announces parking and returns whether the count is still {@code seen}. */
  boolean prepareToPark(long seen) {
    parked = true;
    return writes == seen;
  }

  /** Marks the maintenance thread as running. */
  void resume() {
    parked = false;
  }
}
