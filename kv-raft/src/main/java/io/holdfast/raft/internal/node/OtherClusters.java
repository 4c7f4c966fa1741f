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

  OtherClusters(Clock clock) {
    this.clock = clock;
  }

  synchronized void met(String node) {
    expire();
    if (contacts.size() < MAX_ENTRIES || contacts.containsKey(node)) {
      contacts.put(node, clock.nanos());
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
