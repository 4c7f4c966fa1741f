package io.holdfast.kv.internal;

import io.holdfast.kv.LeaseRef;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * The latest leases that closed clients of this JVM have left to expire. The leak check of a test
 * cannot tell them from live ones in the store. Thread-safe.
 */
public final class AbandonedLeases {
  private static final int MAX_LEASES = 1024;
  private static final Set<LeaseRef> LEASES = new LinkedHashSet<>();

  private AbandonedLeases() {}

  public static synchronized void add(LeaseRef lease) {
    if (LEASES.add(lease) && LEASES.size() > MAX_LEASES) {
      LEASES.remove(LEASES.iterator().next());
    }
  }

  public static synchronized boolean contains(LeaseRef lease) {
    return LEASES.contains(lease);
  }
}
