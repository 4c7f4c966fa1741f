package io.holdfast.raft.write;

import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Tracks dispatched batches until they are both committed and completed, in either order. Guarded by the {@link Batcher}.
 */
final class SealedBatches {
  private final int mostUnderWay;
  private final Set<Batch> underWay = new HashSet<>();
  private final Set<Batch> unanswered = new LinkedHashSet<>();

  
  SealedBatches(int mostUnderWay) {
    this.mostUnderWay = mostUnderWay;
  }

  /**
 * Returns whether the limit on uncommitted batches has been reached.
 */
  boolean isFull() {
    return underWay.size() == mostUnderWay;
  }

  void add(Batch batch) {
    underWay.add(batch);
    unanswered.add(batch);
  }

  /**
 * Releases the batch's in-flight slot. Idempotent.
 */
  void settle(Batch batch) {
    underWay.remove(batch);
  }

  /**
 * Returns true for the first caller only, which must complete the batch.
 */
  boolean claim(Batch batch) {
    return unanswered.remove(batch);
  }

  /**
 * Claims all incomplete batches, in dispatch order.
 */
  List<Batch> claimAll() {
    List<Batch> all = List.copyOf(unanswered);
    unanswered.clear();
    return all;
  }

  /**
 * Replaces {@code whole} with {@code part}, or returns false if it has already completed.
 */
  boolean replace(Batch whole, Batch part) {
    if (!unanswered.remove(whole)) {
      return false;
    }
    unanswered.add(part);
    if (underWay.remove(whole)) {
      underWay.add(part);
    }
    return true;
  }
}
