package io.holdfast.net.remote.internal.connection;

import static io.holdfast.kv.internal.Durations.max;
import static io.holdfast.kv.internal.Durations.min;

import io.holdfast.net.remote.RemoteOptions;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The timing of a failover. Everything derives from one <em>limit</em>: the time after which a
 * client leaves a silent node that has been prompt so far. A call is overdue after a third of it,
 * and the node then has the other two thirds to answer a health request.
 *
 * <p>A lease that is renewed by writes has about half of its TTL left for a failover. A limit of a
 * sixth allows for two failures in a row.
 */
public final class FailoverTiming {
  /** Tolerates a garbage collection pause on the server, and is about one election timeout. */
  static final Duration DEFAULT = Duration.ofMillis(1500);

  private static final Duration MIN = Duration.ofMillis(200);
  private static final long SLOWEST_BYTES_PER_MILLI = 500;
  private static final int MAX_PATIENCE_FACTOR = 4;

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

  /** Returns how slow an answer was. The servers hold a keep-alive briefly on purpose. */
  public static Duration delayOf(Duration answerTime, Duration limit) {
    return max(Duration.ZERO, answerTime.minus(interval(limit)));
  }

  /** Returns after what time without any answer a call is overdue. */
  public static Duration overdueAfter(Duration limit, Duration delay) {
    Duration third = limit.dividedBy(3);
    return third.plus(min(third.multipliedBy(2), delay));
  }

  /** Returns the time between reports of an overdue call, and between connection attempts. */
  public static Duration interval(Duration limit) {
    return min(limit, DEFAULT).dividedBy(6);
  }

  /**
   * Returns how long a node has to answer a health request. Slow answers and each failover that has
   * not helped yet add to it, so that busy nodes do not trade their clients. So do writes that the
   * request has to wait behind.
   */
  static Duration patience(Overdue overdue, int failovers) {
    Duration limit = overdue.limit();
    Duration base = limit.multipliedBy(2).dividedBy(3);
    Duration grown = base.multipliedBy(1L + failovers).plus(overdue.delay().dividedBy(2));
    return min(grown, base.multipliedBy(MAX_PATIENCE_FACTOR))
        .plus(min(limit, Duration.ofMillis(overdue.writeBytes() / SLOWEST_BYTES_PER_MILLI)));
  }

  /** Returns how long a node that says it is ready may leave all writes unanswered. */
  static Duration stallLimit(Overdue overdue, Duration patience) {
    return patience.multipliedBy(3).dividedBy(2).plus(overdue.delay());
  }
}
