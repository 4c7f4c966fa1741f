package io.holdfast.locks.simulation;

import io.holdfast.simulation.SimulatedWorld;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * G30, no lost wake-up: after the faults, a lock with waiters stays free no longer than a waiter
 * needs to poll again.
 */
final class FreeLocksAreTaken implements LockChecker {
  private final Violations violations;
  private final SimulatedWorld world;
  private final Map<String, Duration> freeSince = new HashMap<>();
  private Duration calmSince = Duration.ofDays(1);
  private Duration bound = Duration.ZERO;

  FreeLocksAreTaken(Violations violations, SimulatedWorld world) {
    this.violations = violations;
    this.world = world;
  }

  /** Call when the faults have stopped. From then on, {@code longest} is the limit. */
  void calm(Duration longest) {
    calmSince = world.time().elapsed();
    bound = longest;
  }

  @Override
  public void settled(LockTable after) {
    var now = world.time().elapsed();
    for (var lock : after.awaited()) {
      if (!after.holders().containsKey(lock)) {
        freeSince.putIfAbsent(lock, now);
      }
    }
    freeSince
        .keySet()
        .removeIf(lock -> {
          boolean over = after.holders().containsKey(lock) || after.tickets(lock).isEmpty();
          if (over) {
            check(lock, now);
          }
          return over;
        });
  }

  private void check(String lock, Duration now) {
    Duration since = freeSince.getOrDefault(lock, now);
    Duration counted = since.compareTo(calmSince) > 0 ? since : calmSince;
    if (now.minus(counted).compareTo(bound) > 0 && now.compareTo(calmSince) > 0) {
      violations.add(
          "G30", lock + " was free from " + since + " on though somebody waited all the time");
    }
  }
}
