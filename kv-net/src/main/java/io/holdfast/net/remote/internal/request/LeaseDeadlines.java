package io.holdfast.net.remote.internal.request;

import io.holdfast.kv.time.Clock;
import io.holdfast.net.json.JsonFields;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Estimates from the answered renewals when the client gives up each lease, assuming the default
 * safety margin. Thread-safe.
 */
final class LeaseDeadlines {
  /** Longer leases are not recorded, because those that end early would be kept for so long. */
  private static final Duration MAX_TTL = Duration.ofMinutes(1);

  private final Clock clock;
  private final Map<List<String>, Long> deadlines = new ConcurrentHashMap<>();

  LeaseDeadlines(Clock clock) {
    this.clock = clock;
  }

  /** Records the reply to a call that began at {@code startedNanos}, if it has renewed a lease. */
  void answered(Call call, long startedNanos, Reply reply) {
    Duration ttl = call.lease();
    JsonFields fields = reply.fields();
    if (ttl != null && ttl.compareTo(MAX_TTL) <= 0 && fields != null && fields.flag("committed")) {
      deadlines.put(call.keys(), startedNanos + ttl.toNanos() / 10 * 9);
    }
  }

  /** Returns the time that is left for {@code renewal}, or zero if that is unknown. */
  long nanosLeft(Call renewal) {
    Long deadline = deadlines.get(renewal.keys());
    return deadline == null ? 0 : deadline - clock.nanos();
  }

  void removeExpired() {
    long now = clock.nanos();
    deadlines.values().removeIf(deadline -> deadline - now < 0);
  }
}
