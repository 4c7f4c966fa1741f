package io.holdfast.election.simulation;

import io.holdfast.simulation.FaultPlan;
import java.time.Duration;
import java.util.SplittableRandom;

/**
 * What one schedule is made of, drawn from its seed.
 *
 * @param candidates processes that stand for one election
 * @param leaseTtl of every process
 * @param faults of the network
 * @param chaos how long faults last
 */
record Scenario(int candidates, Duration leaseTtl, FaultPlan faults, Duration chaos) {
  private static final double[] BADNESS = {0, 0.3, 1, 2};

  static Scenario draw(SplittableRandom random) {
    return new Scenario(
        random.nextInt(2, 6),
        Duration.ofMillis(random.nextLong(800, 2500)),
        FaultPlan.HARSH.scaledBy(BADNESS[random.nextInt(BADNESS.length)]),
        Duration.ofMillis(random.nextLong(8_000, 20_000)));
  }
}
