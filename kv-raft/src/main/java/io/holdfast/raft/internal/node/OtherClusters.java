package io.holdfast.raft.internal.node;

import io.holdfast.kv.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Remembers the nodes of other clusters that have recently been in contact with this one.
 * Thread-safe.
 */
final class OtherClusters {
  private static final long MEMORY_NANOS = TimeUnit.SECONDS.toNanos(10);
  private static final int MAX_ENTRIES = 16;

  private final Clock clock;
  private final Map<String, Long> contacts = new TreeMap<>();
  private String lastCaller = "";
  private long lastCall;

  OtherClusters(Clock clock) {
    this.clock = clock;
  }

  synchronized void met(String node) {
    expire();
    if (contacts.size() < MAX_ENTRIES || contacts.containsKey(node)) {
      contacts.put(node, clock.nanos());
    }
  }

  /** Records another cluster's hello. Alone, it may only mean that an address has been reused. */
  synchronized void dialledBy(String cluster) {
    lastCaller = cluster;
    lastCall = clock.nanos();
  }

  /** A release before 0.8.0 does not describe itself, but its hellos name its cluster. */
  synchronized void rejectedByUnknown() {
    if (!lastCaller.isEmpty()) {
      expire();
      if (contacts.size() < MAX_ENTRIES) {
        contacts.put("a node of cluster " + lastCaller, lastCall);
      }
    }
  }

  synchronized List<String> recent() {
    expire();
    return List.copyOf(contacts.keySet());
  }

  private void expire() {
    contacts.values().removeIf(last -> clock.nanos() - last >= MEMORY_NANOS);
  }
}
