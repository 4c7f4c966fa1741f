package io.holdfast.net.remote.internal.connection;

import static io.holdfast.kv.internal.Durations.max;
import static io.holdfast.kv.internal.Durations.min;

import io.holdfast.net.remote.RemoteOptions;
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
  private static final long SLOWEST_BYTES_PER_MILLI = 500;

  private FailoverTiming() {}

  /**
   * Returns the limit.
   *
   * @param shortestLease the TTL of the shortest lease in use, or null if there is none
   */
  public static Duration limit(RemoteOptions options, @Nullable Duration shortestLease) {
    // A call must still be running when the limit is reached.
    Duration usual =
        min(
            max(options.attemptTimeout(), DEFAULT),
            max(MIN, options.requestTimeout().dividedBy(2)));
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

  /** Returns how long a server may stay silent because {@code bytes} are on their way to it. */
  static Duration silenceLimit(Duration limit, long bytes) {
    return limit.plus(min(limit, Duration.ofMillis(bytes / SLOWEST_BYTES_PER_MILLI)));
  }
}
