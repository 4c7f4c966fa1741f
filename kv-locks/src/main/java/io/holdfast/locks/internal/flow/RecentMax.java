package io.holdfast.locks.internal.flow;

/**
 * A maximum that rises at once and falls by an eighth with each smaller sample. Not thread-safe.
 */
public final class RecentMax {
  private long max;

  /** Adds a sample that is not negative. */
  public void add(long sample) {
    max = Math.max(sample, max - max / 8);
  }

  /** Returns the maximum, or 0 before the first sample. */
  public long get() {
    return max;
  }
}
