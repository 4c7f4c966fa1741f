package io.holdfast.kv.internal;

import java.util.LinkedHashSet;
import java.util.Set;

/**
 * The latest holds of this JVM that have ended, but stay in the store for a margin or a lease, by
 * attempt ID. The leak check of a test cannot otherwise tell them from live ones. Thread-safe.
 */
public final class ExpiringHolds {
  private static final int MAX_ATTEMPTS = 1024;
  private static final Set<String> ATTEMPTS = new LinkedHashSet<>();

  private ExpiringHolds() {}

  public static synchronized void add(String attempt) {
    if (ATTEMPTS.add(attempt) && ATTEMPTS.size() > MAX_ATTEMPTS) {
      ATTEMPTS.remove(ATTEMPTS.iterator().next());
    }
  }

  public static synchronized boolean contains(String attempt) {
    return ATTEMPTS.contains(attempt);
  }
}
