package io.holdfast.net.server.internal.jetstream.consumer;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Collects the consumers that advanced or closed since the last {@link #drain}. Thread-safe. Every
 * change is either seen by a pending call of that method or asks the caller to schedule one.
 *
 * @param <C> the consumer type, compared by identity
 */
final class ConsumerChanges<C> {
  private final Map<C, Change> changes = new ConcurrentHashMap<>();
  private final AtomicBoolean drainScheduled = new AtomicBoolean();

  private enum Change {
    PROGRESSED,
    ENDED
  }

  /** The collected changes. The two lists are disjoint. */
  record Changes<C>(List<C> progressed, List<C> ended) {}

  /** Records progress. Returns true if the caller must schedule {@link #drain}. */
  boolean progressed(C consumer) {
    return changes.putIfAbsent(consumer, Change.PROGRESSED) == null && requestDrain();
  }

  /** Records that a consumer closed. Returns true if the caller must schedule {@link #drain}. */
  boolean ended(C consumer) {
    changes.put(consumer, Change.ENDED);
    return requestDrain();
  }

  private boolean requestDrain() {
    return drainScheduled.compareAndSet(false, true);
  }

  /** Removes and returns the collected changes. */
  Changes<C> drain() {
    // Clear the flag first, so that a concurrent change schedules another call.
    drainScheduled.set(false);
    var taken = new Changes<C>(new ArrayList<>(), new ArrayList<>());
    for (C consumer : List.copyOf(changes.keySet())) {
      boolean ended = changes.remove(consumer) == Change.ENDED;
      (ended ? taken.ended() : taken.progressed()).add(consumer);
    }
    return taken;
  }
}
