package io.holdfast.locks.internal.flow;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The waiters of one client, by queue and ticket revision. Only the oldest waiter in each queue is
 * active: it reads and watches the store. The others cannot be served before it, so they send
 * nothing until it leaves. Confined to the session's mailbox.
 */
public final class LocalQueues {
  /** A waiter that can be activated. */
  public interface Waiter {
    /**
     * Called when this waiter becomes the oldest of its client in the queue.
     *
     * @param servedRevision the revision at which the previous waiter was served, or 0 if it gave
     *     up
     */
    void activate(long servedRevision);
  }

  private final Map<String, NavigableMap<Long, Place>> queues = new HashMap<>();

  /** Adds a waiter whose ticket under the prefix {@code queue} has {@code revision}. */
  public Place join(String queue, long revision, Waiter waiter) {
    var places = queues.computeIfAbsent(queue, _ -> new TreeMap<>());
    var place = new Place(queue, revision, waiter);
    places.put(revision, place);
    place.active = places.firstKey() == revision;
    return place;
  }

  /** Adds a waiter that has no ticket to the end of {@code queue}. */
  public Place joinLast(String queue, Waiter waiter) {
    var places = queues.get(queue);
    return join(queue, places == null ? 0 : places.lastKey() + 1, waiter);
  }

  /** Returns the newest waiter in {@code queue}, or null. */
  public @Nullable Waiter newest(String queue) {
    var places = queues.get(queue);
    return places == null ? null : places.lastEntry().getValue().waiter;
  }

  /** Returns the oldest waiters in {@code queue} whose tickets are older than {@code revision}. */
  public List<Waiter> before(String queue, long revision, int limit) {
    var waiters = new ArrayList<Waiter>();
    var places = queues.getOrDefault(queue, Collections.emptyNavigableMap());
    // Not a stream: that would count the whole view first.
    var each = places.headMap(revision).values().iterator();
    while (waiters.size() < limit && each.hasNext()) {
      waiters.add(each.next().waiter);
    }
    return waiters;
  }

  /** The position of one waiter. */
  public final class Place {
    private final String queue;
    private final long revision;
    private final Waiter waiter;
    private boolean active;

    private Place(String queue, long revision, Waiter waiter) {
      this.queue = queue;
      this.revision = revision;
      this.waiter = waiter;
    }

    /** Returns whether the waiter must watch the store. An active waiter stays active. */
    public boolean isActive() {
      return active;
    }

    /** Removes the waiter and activates the oldest remaining one. Idempotent. */
    public void leave(long servedRevision) {
      var places = queues.get(queue);
      if (places == null || !places.remove(revision, this)) {
        return;
      }
      if (places.isEmpty()) {
        queues.remove(queue);
        return;
      }
      Place next = places.firstEntry().getValue();
      if (!next.active) {
        next.active = true;
        next.waiter.activate(servedRevision);
      }
    }
  }
}
