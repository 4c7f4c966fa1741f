package io.holdfast.raft.internal.storage;

/**
 * Counts log writes and coordinates wakeups of the maintenance thread. The single writer increments
 * and then reads {@code parked}; the maintenance thread sets it and then reads the count, so no
 * wakeup is lost.
 */
public final class WriteCount {
  private volatile long writes;
  private volatile boolean parked;

  /** Counts a write and returns whether the maintenance thread must be woken. */
  @SuppressWarnings("NonAtomicVolatileUpdate") // single writer
  public boolean count() {
    writes++;
    return parked;
  }

  public long get() {
    return writes;
  }

  /** Announces parking and returns whether the count is still {@code seen}. */
  public boolean prepareToPark(long seen) {
    parked = true;
    return writes == seen;
  }

  /** Marks the maintenance thread as running. */
  public void resume() {
    parked = false;
  }
}
