package io.holdfast.raft.link;

import io.holdfast.kv.internal.logging.Log;
import java.net.SocketAddress;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.TimeUnit;

/**
 * Logs each distinct peer rejection once a minute, since peers retry every second. Thread-safe,
 * although a race may log a duplicate.
 */
final class RejectionLog {
  private static final Log logger = Log.of(RejectionLog.class);
  private static final long SILENCE_NANOS = TimeUnit.MINUTES.toNanos(1);

  /** Bounds memory, since unknown peers can send arbitrary names. */
  private static final int MAX_ENTRIES = 100;

  private final ConcurrentMap<String, Long> lastLogged = new ConcurrentHashMap<>();

  void refused(String peer, SocketAddress at, String reason) {
    if (shouldLog(peer + ": " + reason, System.nanoTime())) {
      logger.warn("Rejected peer {} at {}: {}", peer, at, reason);
    }
  }

  /** Records a message and returns whether it was absent from the last minute's log. */
  boolean shouldLog(String what, long now) {
    Long last = lastLogged.get(what);
    if (last != null && now - last < SILENCE_NANOS) {
      return false;
    }
    if (lastLogged.size() >= MAX_ENTRIES) {
      lastLogged.clear();
    }
    lastLogged.put(what, now);
    return true;
  }
}
