package io.holdfast.kv.internal;

import java.util.LinkedHashSet;
import java.util.Set;

/**
 * The latest holds of this JVM that have ended, but stay in the store for a margin or a lease, by
 * attempt ID or, for a closed client, by lease key. The leak check of a test cannot otherwise tell
 * them from live ones. Thread-safe.
 */
public final class ExpiringHolds {
  private static final int MAX_IDS = 1024;
  private static final Set<String> IDS = new LinkedHashSet<>();

  private ExpiringHolds() {}

  public static synchronized void add(String id) {
    if (IDS.add(id) && IDS.size() > MAX_IDS) {
      IDS.remove(IDS.iterator().next());
    }
  }

  public static synchronized boolean contains(String id) {
    return IDS.contains(id);
  }
}
