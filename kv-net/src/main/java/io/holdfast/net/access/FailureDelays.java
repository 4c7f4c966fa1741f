package io.holdfast.net.access;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Computes how long to delay the response to a failed login. The first few failures of an address or user name are not delayed; after that the delay grows. Successful logins are never delayed, so an attacker cannot lock out other users. Thread-safe and bounded.
 */
final class FailureDelays {
  private static final int FREE = 3;
  private static final int MOST_REMEMBERED = 10_000;
  private static final long FIRST_MILLIS = 50;
  private static final long LONGEST_MILLIS = 1000;
  private static final long FORGET_NANOS = TimeUnit.SECONDS.toNanos(30);

  /**
 * The number of recent consecutive failures and the time of the last one.
 */
  private record Failures(int count, long lastNanos) {}

  private final Map<Object, Failures> failures = new ConcurrentHashMap<>();
  private final LongSupplier nanos;

  FailureDelays(LongSupplier nanos) {
    this.nanos = nanos;
  }

  /**
 * Records a failure for an address or user name and returns the delay to apply.
 */
  Duration failed(Object whose) {
    long now = nanos.getAsLong();
    if (failures.size() >= MOST_REMEMBERED) {
      makeRoom(now);
    }
    Failures counted =
        failures.merge(
            whose,
            new Failures(1, now),
            (before, one) -> new Failures(isForgotten(before, now) ? 1 : before.count() + 1, now));
    int beyond = counted.count() - FREE;
    return beyond <= 0
        ? Duration.ZERO
        : Duration.ofMillis(Math.min(LONGEST_MILLIS, FIRST_MILLIS << Math.min(beyond - 1, 10)));
  }

  private static boolean isForgotten(Failures known, long now) {
    return now - known.lastNanos() > FORGET_NANOS;
  }

  /**
 * Evicts entries. Evicting one early only skips a delay.
 */
  private void makeRoom(long now) {
    failures.values().removeIf(known -> isForgotten(known, now));
    if (failures.size() >= MOST_REMEMBERED) {
      failures.clear();
    }
  }

  int remembered() {
    return failures.size();
  }
}
