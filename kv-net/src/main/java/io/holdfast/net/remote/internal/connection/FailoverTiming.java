package io.holdfast.net.remote.internal.connection;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The timing of a failover. Everything derives from one <em>limit</em>: how long a call may wait
 * before the client looks for another server.
 *
 * <p>A lease is renewed after a third of its TTL and given up before its last tenth, which leaves
 * about half of it for a failover. A limit of a sixth allows for two failures in a row.
 */
public final class FailoverTiming {
  /** Tolerates a garbage collection pause on the server, and is about one election timeout. */
  static final Duration DEFAULT = Duration.ofMillis(1500);

  private static final Duration MIN = Duration.ofMillis(200);

  private FailoverTiming() {}

  /**
   * Returns the limit.
   *
   * @param shortestLease the TTL of the shortest lease in use, or null if there is none
   */
  public static Duration limit(Duration attemptTimeout, @Nullable Duration shortestLease) {
    Duration usual = max(attemptTimeout, DEFAULT);
    return shortestLease == null ? usual : min(usual, max(MIN, shortestLease.dividedBy(6)));
  }

  /** Returns how long a call waits before the server is probed. */
  public static Duration probeAfter(Duration limit) {
    return limit.dividedBy(3);
  }

  /** Returns the time between probes, and between connection attempts. */
  public static Duration interval(Duration limit) {
    return min(limit, DEFAULT).dividedBy(6);
  }

  /** Returns how long a probed server may stay silent. */
  static Duration probeTimeout(Duration limit) {
    return limit.minus(probeAfter(limit));
  }

  static Duration min(Duration one, Duration other) {
    return one.compareTo(other) <= 0 ? one : other;
  }

  static Duration max(Duration one, Duration other) {
    return one.compareTo(other) >= 0 ? one : other;
  }
}
