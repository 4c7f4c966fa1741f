package io.holdfast.raft.write;

import io.holdfast.kv.time.Clock;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Tracks dispatched batches until they are both committed and completed, in either order. Guarded
 * by the {@link Batcher}.
 */
final class SealedBatches {
  private final int maxInFlight;
  private final Clock clock;

  /** The uncommitted batches, with the time of their dispatch. */
  private final Map<Batch, Long> inFlight = new HashMap<>();

  private final Set<Batch> unanswered = new LinkedHashSet<>();

  SealedBatches(int maxInFlight, Clock clock) {
    this.clock = clock;
    this.maxInFlight = maxInFlight;
  }

  /** Returns whether the limit on uncommitted batches has been reached. */
  boolean isFull() {
    return inFlight.size() == maxInFlight;
  }

  void add(Batch batch) {
    inFlight.put(batch, clock.nanos());
    unanswered.add(batch);
  }

  /** Releases the batch's in-flight slot. Returns how long it was held, or -1 if it was free. */
  long settle(Batch batch) {
    Long since = inFlight.remove(batch);
    return since == null ? -1 : clock.nanos() - since;
  }

  /** Returns the age of the oldest uncommitted batch, or 0. */
  long oldestNanos() {
    long oldest = 0;
    for (long since : inFlight.values()) {
      oldest = Math.max(oldest, clock.nanos() - since);
    }
    return oldest;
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
    Long since = inFlight.remove(whole);
    if (since != null) {
      inFlight.put(part, since);
    }
    return true;
  }
}
