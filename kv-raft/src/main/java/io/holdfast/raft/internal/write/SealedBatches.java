package io.holdfast.raft.internal.write;

import io.holdfast.kv.time.Clock;
import io.holdfast.raft.internal.engine.Overlap;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;

/**
 * Tracks dispatched batches until they are both committed and completed, in either order. Guarded
 * by the {@link Batcher}.
 */
final class SealedBatches {
  /** An uncommitted batch. */
  private static final class Slot {
    final long sealedNanos;

    /** Whether an earlier batch was uncommitted when this one was sealed. */
    final boolean overlaps;

    /** Whether this node has written it to its own log as leader. */
    boolean stored;

    long storedNanos;

    /** Whether another batch has reported the time that it shared with this one. */
    boolean measured;

    Slot(long sealedNanos, boolean overlaps) {
      this.sealedNanos = sealedNanos;
      this.overlaps = overlaps;
    }
  }

  private final int maxInFlight;
  private final Clock clock;
  private final Map<Batch, Slot> inFlight = new HashMap<>();
  private final Overlap overlap = new Overlap();
  private final Set<Batch> unanswered = new LinkedHashSet<>();

  SealedBatches(int maxInFlight, Clock clock) {
    this.clock = clock;
    this.maxInFlight = maxInFlight;
  }

  /** Returns whether the limit on uncommitted batches has been reached. */
  boolean isFull() {
    return inFlight.size() >= maxInFlight;
  }

  /**
   * Returns whether all of {@code open} may follow in {@code term} despite the limit. Each batch in
   * flight must have its place in the log of that term, so that none can be overtaken (guarantee
   * G51). Together they must fit into one batch, so that a renewal waits for no more data than
   * without them (guarantee G35).
   */
  boolean mayOverlap(OpenBatch open, long term, BatchLimits limits) {
    int commands = 0;
    long bytes = 0;
    for (var each : inFlight.entrySet()) {
      Batch batch = each.getKey();
      if (!each.getValue().stored || batch.term() != term) {
        return false;
      }
      commands += batch.size();
      bytes += batch.bytes();
    }
    return commands + open.size() < limits.batchCommands()
        && bytes + open.bytes() < limits.batchBytes()
        && overlap.pays(inFlight.size(), commands, open.size());
  }

  /**
   * Returns the commands of a rejected batch that may follow a failed write of their chain. They
   * were not in the queue when that write failed, and a retry would leave a gap (guarantee G51).
   */
  Batch behindFailures(Batch rejected) {
    Slot slot = inFlight.get(rejected);
    return slot != null && slot.overlaps
        ? rejected.only(each -> each.sender().refusal() != null)
        : Batch.EMPTY;
  }

  void stored(Batch batch) {
    Slot slot = inFlight.get(batch);
    if (slot != null) {
      slot.storedNanos = clock.nanos();
      slot.stored = true;
    }
  }

  void add(Batch batch) {
    boolean overlaps = !inFlight.isEmpty();
    if (overlaps) {
      overlap.occurred();
    }
    inFlight.put(batch, new Slot(clock.nanos(), overlaps));
    unanswered.add(batch);
  }

  /**
   * Releases the batch's in-flight slot. Returns the nanoseconds for which it was held, unless it
   * was already free, or an overlapping batch has reported the same wait.
   */
  OptionalLong releaseSlot(Batch batch) {
    Slot slot = inFlight.remove(batch);
    if (slot == null) {
      return OptionalLong.empty();
    }
    int commands = batch.size();
    for (Batch other : inFlight.keySet()) {
      commands += other.size();
    }
    long now = clock.nanos();
    long synced = slot.stored ? slot.storedNanos : now;
    overlap.ended(commands, synced - slot.sealedNanos, now - synced);
    if (slot.measured) {
      return OptionalLong.empty();
    }
    // One pause delays every batch in flight, and must count once.
    inFlight.values().forEach(other -> other.measured |= other.overlaps);
    return OptionalLong.of(now - slot.sealedNanos);
  }

  /** Returns the age of the oldest uncommitted batch, or 0. */
  long oldestNanos() {
    long oldest = 0;
    for (Slot slot : inFlight.values()) {
      oldest = Math.max(oldest, clock.nanos() - slot.sealedNanos);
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
    Slot slot = inFlight.remove(whole);
    if (slot != null) {
      inFlight.put(part, slot);
    }
    return true;
  }
}
