package io.holdfast.raft.write;

import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Tracks dispatched batches until they are both committed and completed, in either order. Guarded
 * by the {@link Batcher}.
 */
final class SealedBatches {
  private final int maxInFlight;
  private final Set<Batch> inFlight = new HashSet<>();
  private final Set<Batch> unanswered = new LinkedHashSet<>();

  SealedBatches(int maxInFlight) {
    this.maxInFlight = maxInFlight;
  }

  /** Returns whether the limit on uncommitted batches has been reached. */
  boolean isFull() {
    return inFlight.size() == maxInFlight;
  }

  void add(Batch batch) {
    inFlight.add(batch);
    unanswered.add(batch);
  }

  /** Releases the batch's in-flight slot. Idempotent. */
  void settle(Batch batch) {
    inFlight.remove(batch);
  }

  /** Returns true for the first caller only, which must complete the batch. */
  boolean claim(Batch batch) {
    return unanswered.remove(batch);
  }

  /** Claims all incomplete batches, in dispatch order. */
  List<Batch> claimAll() {
    List<Batch> all = List.copyOf(unanswered);
    unanswered.clear();
    return all;
  }

  /** Replaces {@code whole} with {@code part}, or returns false if it has already completed. */
  boolean replace(Batch whole, Batch part) {
    if (!unanswered.remove(whole)) {
      return false;
    }
    unanswered.add(part);
    if (inFlight.remove(whole)) {
      inFlight.add(part);
    }
    return true;
  }
}
