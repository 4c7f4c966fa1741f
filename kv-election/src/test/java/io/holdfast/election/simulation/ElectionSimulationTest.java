package io.holdfast.election.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.holdfast.simulation.SimulatedWorld;
import io.holdfast.simulation.support.SeedRunner;
import io.holdfast.simulation.support.Seeds;
import io.holdfast.simulation.support.TestDepth;
import java.io.IOException;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs the election and partition simulations with many seeds. {@code -Dholdfast.seeds=N} sets
 * their number, and {@code -Dholdfast.seed=S} runs one.
 */
@Tag("G31")
class ElectionSimulationTest {
  // Reported for another library: revocation is reported twice, never, or to a non-leader.
  // https://github.com/fabric8io/kubernetes-client/issues/7343
  // https://github.com/fabric8io/kubernetes-client/issues/2860
  // https://github.com/kubernetes-client/java/issues/3600

  private static final int SCHEDULES = TestDepth.of(40, 1_000);

  @Test
  void shouldKeepElectionsCorrectUnderRandomFaults() throws IOException {
    check(ElectionSimulation::run, SCHEDULES);
  }

  @Test
  @Tag("G50")
  void shouldKeepPartitionsExclusiveAndEvenUnderRandomFaults() throws IOException {
    check(PartitionSimulation::run, SCHEDULES / 2);
  }

  @Test
  @Tag("G50")
  @Tag("extended")
  void shouldRunOrReportEveryPartitionDespiteBadWorkers() throws IOException {
    check(BadDeploymentSimulation::run, SCHEDULES / 2);
  }

  private static void check(Function<SimulatedWorld, ElectionSimulation.Report> play, int schedules)
      throws IOException {
    int count = Seeds.count(schedules);

    var reports = new SeedRunner<>(ElectionSimulationTest.class, "election", play).checkAll(count);

    long terms = reports.stream().mapToLong(ElectionSimulation.Report::terms).sum();
    long losses = reports.stream().mapToLong(ElectionSimulation.Report::losses).sum();
    assertTrue(
        Seeds.isReplay() || (terms > 5L * count && losses > count / 2),
        terms + " terms and " + losses + " losses prove little");
  }

  @Test
  @Tag("extended")
  void shouldReplayTheSameScheduleForASeed() {
    for (long seed = 1; seed <= 10; seed++) {
      assertEquals(replay(seed).trace(), replay(seed).trace(), "trace of seed " + seed);
    }
  }

  /** A server whose clock runs a quarter too fast, more than the safety margin covers. */
  @Test
  void shouldCatchLeadersThatWorkBeyondTheirLease() {
    for (long seed = 1; seed <= 300; seed++) {
      var world = SimulatedWorld.of(seed);
      world.server().clockRate(1_250_000);
      var found = ElectionSimulation.run(world).violations();
      if (found.stream().anyMatch(violation -> violation.contains("still works in epoch"))) {
        return;
      }
    }
    fail("nobody noticed in 300 schedules");
  }

  private static ElectionSimulation.Report replay(long seed) {
    return ElectionSimulation.run(SimulatedWorld.recording(seed));
  }
}
