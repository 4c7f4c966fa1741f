package io.holdfast.locks.simulation;

import io.holdfast.kv.FencingToken;
import io.holdfast.locks.MutexHandle;
import io.holdfast.simulation.SimulatedWorld;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/**
 * Checks that a lock is not granted again before its minimum hold time has passed. Allows a tenth
 * of that time for clock drift.
 */
final class ShortestTimesAreKept implements LockChecker {
  private final Violations violations;
  private final SimulatedWorld world;
  private final Map<FencingToken, Duration> granted = new HashMap<>();

  /** The time of the next grant, by the previous holder's token. */
  private final Map<FencingToken, Duration> followed = new HashMap<>();

  private final Map<FencingToken, Duration> restsUntil = new HashMap<>();

  ShortestTimesAreKept(Violations violations, SimulatedWorld world) {
    this.violations = violations;
    this.world = world;
  }

  @Override
  public void granted(LockTable.Grant grant, LockTable before) {
    var now = world.time().elapsed();
    granted.put(grant.token(), now);
    var last = before.lastToken(grant.lock());
    if (last != null) {
      followed.put(last, now);
      check(grant.lock(), last);
    }
  }

  /**
   * {@code held} was released, and its lock has to stay taken until {@code shortest} has passed.
   */
  void rested(MutexHandle held, Duration shortest) {
    var counted = shortest.multipliedBy(9).dividedBy(10);
    var began = Objects.requireNonNull(granted.get(held.token()), "never granted");
    restsUntil.put(held.token(), began.plus(counted));
    check(held.name(), held.token());
  }

  private void check(String lock, FencingToken token) {
    var until = restsUntil.get(token);
    var next = followed.get(token);
    if (until != null && next != null && next.compareTo(until) < 0) {
      violations.add(
          "REST",
          lock + " was granted at " + next + " though " + token + " keeps it until " + until);
    }
  }
}
