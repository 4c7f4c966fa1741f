package io.holdfast.net.server.internal.access;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Computes how long to delay the response to a failed login. The first few failures of an address
 * or user name are not delayed; after that the delay grows. Successful logins are never delayed, so
 * an attacker cannot lock out other users. Thread-safe and bounded.
 */
final class LoginBackoff {
  private static final int UNDELAYED_FAILURES = 3;
  private static final int MAX_ENTRIES = 10_000;
  private static final long FIRST_MILLIS = 50;
  private static final long MAX_MILLIS = 1000;
  private static final long EXPIRY_NANOS = TimeUnit.SECONDS.toNanos(30);

  /** The number of recent consecutive failures and the time of the last one. */
  private record Failures(int count, long lastNanos) {}

  private final Map<Object, Failures> failures = new ConcurrentHashMap<>();
  private final LongSupplier nanos;

  LoginBackoff(LongSupplier nanos) {
    this.nanos = nanos;
  }

  /** Records a failure for an address or user name and returns the delay to apply. */
  Duration recordFailure(Object source) {
    long now = nanos.getAsLong();
    if (failures.size() >= MAX_ENTRIES) {
      evict(now);
    }
    Failures counted =
        failures.merge(
            source,
            new Failures(1, now),
            (before, one) -> new Failures(isExpired(before, now) ? 1 : before.count() + 1, now));
    int beyond = counted.count() - UNDELAYED_FAILURES;
    return beyond <= 0
        ? Duration.ZERO
        : Duration.ofMillis(Math.min(MAX_MILLIS, FIRST_MILLIS << Math.min(beyond - 1, 10)));
  }

  private static boolean isExpired(Failures known, long now) {
    return now - known.lastNanos() > EXPIRY_NANOS;
  }

  /** Evicts entries. Evicting one early only skips a delay. */
  private void evict(long now) {
    failures.values().removeIf(known -> isExpired(known, now));
    if (failures.size() >= MAX_ENTRIES) {
      failures.clear();
    }
  }

  int size() {
    return failures.size();
  }
}
