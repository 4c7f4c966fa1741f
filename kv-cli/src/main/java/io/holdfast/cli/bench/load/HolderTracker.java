package io.holdfast.cli.bench.load;

import java.util.concurrent.atomic.AtomicInteger;

/**
 * Counts hand-offs and overlapping holders of one lock. Thread-safe: the counters are independent
 * atomics.
 */
final class HolderTracker {
  private final AtomicInteger inside = new AtomicInteger();
  private final AtomicInteger last = new AtomicInteger(-1);
  private final AtomicInteger handOffs = new AtomicInteger();
  private final AtomicInteger twoAtOnce = new AtomicInteger();

  /** Records that {@code caller} acquired the lock. */
  void entered(int caller) {
    if (inside.incrementAndGet() > 1) {
      twoAtOnce.incrementAndGet();
    }
    if (last.getAndSet(caller) != caller) {
      handOffs.incrementAndGet();
    }
  }

  /** Records that the holder is about to release. */
  void leaving() {
    inside.decrementAndGet();
  }

  /** Returns the number of grants that went to a different caller than the previous one. */
  int handOffs() {
    return handOffs.get();
  }

  /** Returns the number of grants made while another caller still held the lock. */
  int twoAtOnce() {
    return twoAtOnce.get();
  }
}
