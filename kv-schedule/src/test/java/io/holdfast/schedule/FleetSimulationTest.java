package io.holdfast.schedule;

import static io.holdfast.schedule.FleetSimulation.AGAIN;
import static io.holdfast.schedule.FleetSimulation.ONCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.holdfast.simulation.SimulatedWorld;
import io.holdfast.simulation.support.SeedRunner;
import io.holdfast.simulation.support.Seeds;
import io.holdfast.simulation.support.TestDepth;
import java.io.IOException;
import java.util.Set;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests jobs in seeded simulations. {@code -Dholdfast.seeds=N} sets the number of seeds, and {@code
 * -Dholdfast.seed=S} runs one.
 */
@Tag("G45")
@Tag("extended")
class FleetSimulationTest {
  private static final int SCHEDULES = TestDepth.of(10, 200);

  /** A checker that needs more schedules than this to see a broken promise is too weak. */
  private static final int ENOUGH_SCHEDULES = 60;

  private static final Set<String> AS_PROMISED = Set.of(AGAIN);

  @Test
  void shouldViolateNoJobGuaranteeInAnySimulation() throws IOException {
    check(world -> FleetSimulation.run(world, AS_PROMISED));
  }

  @Test
  void shouldViolateNoJobGuaranteeWhenJobsAreSpreadAcrossProcesses() throws IOException {
    check(FleetSimulation::runSpread);
  }

  private static void check(Function<SimulatedWorld, FleetSimulation.Report> play)
      throws IOException {
    int count = Seeds.count(SCHEDULES);

    var reports = new SeedRunner<>(FleetSimulationTest.class, "jobs", play).checkAll(count);

    long done = reports.stream().mapToLong(FleetSimulation.Report::done).sum();
    long rerun = reports.stream().mapToLong(FleetSimulation.Report::rerun).sum();
    assertTrue(
        Seeds.isReplay() || (done > 20L * count && rerun > count / 10),
        done + " runs, " + rerun + " of them a second time, prove little");
  }

  @Test
  void shouldReportAViolationWhenAnAtMostOnceJobRunsTwice() {
    expectRed("AT MOST ONCE", Set.of(ONCE, AGAIN));
  }

  @Test
  void shouldReportAViolationWhenAnAtLeastOnceJobNeverCompletes() {
    expectRed("AT LEAST ONCE", Set.of());
  }

  @Test
  void shouldProduceTheSameTraceForTheSameSeed() {
    for (long seed = 1; seed <= 5; seed++) {
      assertEquals(replay(seed).trace(), replay(seed).trace(), "seed " + seed);
    }
  }

  private static void expectRed(String promise, Set<String> rerunning) {
    for (long seed = 1; seed <= ENOUGH_SCHEDULES; seed++) {
      var found = FleetSimulation.run(SimulatedWorld.of(seed), rerunning).violations();
      if (found.stream().anyMatch(violation -> violation.startsWith(promise))) {
        return;
      }
    }
    fail("nobody noticed in " + ENOUGH_SCHEDULES + " schedules that this is broken: " + promise);
  }

  private static FleetSimulation.Report replay(long seed) {
    return FleetSimulation.run(SimulatedWorld.recording(seed), AS_PROMISED);
  }
}
