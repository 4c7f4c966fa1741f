package io.holdfast.election.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.holdfast.testkit.internal.Seeds;
import io.holdfast.testkit.internal.TestDepth;
import io.holdfast.testkit.simulation.SimulatedWorld;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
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

    var totals =
        Seeds.range(count)
            .parallel()
            .mapToObj(seed -> Totals.of(seed, play.apply(SimulatedWorld.of(seed))))
            .reduce(Totals.NONE, Totals::plus);

    if (totals.failingSeed() != Long.MAX_VALUE) {
      fail(explain(play, totals.failingSeed()));
    }
    if (!Seeds.isReplay()) {
      assertTrue(totals.terms() > 5L * count && totals.losses() > count / 2, totals::toString);
    }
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

  private static String explain(Function<SimulatedWorld, ElectionSimulation.Report> play, long seed)
      throws IOException {
    var report = play.apply(SimulatedWorld.recording(seed));
    var file = Path.of("target", "simulation", "election-seed-" + seed + ".trace");
    Files.createDirectories(file.getParent());
    Files.write(file, report.trace());
    return String.join("\n", report.violations())
        + "\ntrace: "
        + file.toAbsolutePath()
        + "\nreplay: build/test ElectionSimulationTest -Dholdfast.seed="
        + seed;
  }

  /** Sums over schedules: a run in which nothing happens proves nothing. */
  private record Totals(long failingSeed, long terms, long losses) {
    static final Totals NONE = new Totals(Long.MAX_VALUE, 0, 0);

    static Totals of(long seed, ElectionSimulation.Report report) {
      return new Totals(
          report.violations().isEmpty() ? Long.MAX_VALUE : seed, report.terms(), report.losses());
    }

    Totals plus(Totals other) {
      return new Totals(
          Math.min(failingSeed, other.failingSeed), terms + other.terms, losses + other.losses);
    }
  }
}
