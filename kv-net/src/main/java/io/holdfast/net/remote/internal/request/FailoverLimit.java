package io.holdfast.net.remote.internal.request;

import io.holdfast.kv.time.Clock;
import io.holdfast.net.remote.RemoteOptions;
import io.holdfast.net.remote.internal.connection.FailoverTiming;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Derives the {@linkplain FailoverTiming failover limit} from the shortest lease that is being
 * renewed. A lease is no longer in use one TTL after its last renewal. Lock-free.
 */
final class FailoverLimit {
  private record Shortest(Duration limit, long earliestOverdueNanos, long untilNanos) {
    Shortest(Duration limit, long untilNanos) {
      this(limit, FailoverTiming.overdueAfter(limit, Duration.ZERO).toNanos(), untilNanos);
    }
  }

  private final Clock clock;
  private final RemoteOptions options;
  private final Shortest none;
  private final AtomicReference<Shortest> shortest;

  FailoverLimit(Clock clock, RemoteOptions options) {
    this.clock = clock;
    this.options = options;
    this.none = new Shortest(FailoverTiming.limit(options, null), clock.nanos());
    this.shortest = new AtomicReference<>(none);
  }

  /** Records the renewal of a lease with the given TTL. */
  void renewing(Duration ttl) {
    long now = clock.nanos();
    Duration limit = FailoverTiming.limit(options, ttl);
    var renewed = new Shortest(limit, now + ttl.toNanos());
    shortest.updateAndGet(
        old -> now - old.untilNanos() > 0 || limit.compareTo(old.limit()) <= 0 ? renewed : old);
  }

  boolean hasLeases() {
    return !current().equals(none);
  }

  Duration get() {
    return current().limit();
  }

  /** Returns after what time a call is overdue if the servers are prompt. */
  long earliestOverdueNanos() {
    return current().earliestOverdueNanos();
  }

  private Shortest current() {
    Shortest last = Objects.requireNonNull(shortest.get());
    return last.equals(none) || clock.nanos() - last.untilNanos() > 0 ? none : last;
  }
}
