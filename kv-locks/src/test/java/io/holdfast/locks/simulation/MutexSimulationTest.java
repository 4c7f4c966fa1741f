package io.holdfast.locks.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.holdfast.testkit.internal.Seeds;
import io.holdfast.testkit.internal.TestDepth;
import io.holdfast.testkit.simulation.SimulatedWorld;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests mutexes in seeded simulations. {@code -Dholdfast.seeds=N} sets the number of seeds, and
 * {@code -Dholdfast.seed=S} runs one.
 */
@Tag("G27")
@Tag("G28")
@Tag("G29")
@Tag("G30")
@Tag("extended")
class MutexSimulationTest {
  private static final int SCHEDULES = TestDepth.of(100, 20_000);
  private static final int PLAIN_SCHEDULES = TestDepth.of(20, 500);

  @ParameterizedTest
  @EnumSource
  void shouldKeepTheMutexCorrectUnderRandomFaults(Backend backend) throws IOException {
    int count = Seeds.count(backend.plain() ? PLAIN_SCHEDULES : SCHEDULES);

    var totals =
        Seeds.range(count)
            .parallel()
            .mapToObj(seed -> Totals.of(seed, run(SimulatedWorld.of(seed), backend)))
            .reduce(Totals.NONE, Totals::plus);

    if (totals.failingSeed() != Long.MAX_VALUE) {
      fail(explain(totals.failingSeed(), backend));
    }
    if (!Seeds.isReplay()) {
      totals.assertWorthwhile(count);
    }
  }

  /**
   * Schedules that once found a defect, beyond those of a normal build: a lease revived by its late
   * creation, and a late ticket of an ended attempt that was granted the lock for good.
   */
  @ParameterizedTest
  @ValueSource(longs = {11_485, 146_258})
  void shouldKeepTheMutexCorrectForSeedsThatOnceFailed(long seed) throws IOException {
    if (!run(SimulatedWorld.of(seed), Backend.HOLDFAST).violations().isEmpty()) {
      fail(explain(seed, Backend.HOLDFAST));
    }
  }

  @Test
  void shouldReplayTheSameScheduleForASeed() {
    for (long seed = 1; seed <= 20; seed++) {
      assertEquals(trace(seed), trace(seed), "trace of seed " + seed);
    }
  }

  /** A waiter starts to watch an orphaned ticket just before it expires without a marker. */
  @Test
  void shouldTakeOverPromptlyWhenNatsSendsNoExpiryEvent() throws IOException {
    if (!run(SimulatedWorld.of(1985), Backend.NATS_2_9).violations().isEmpty()) {
      fail(explain(1985, Backend.NATS_2_9));
    }
  }

  private static String trace(long seed) {
    return String.join("\n", run(SimulatedWorld.recording(seed), Backend.HOLDFAST).trace());
  }

  private static MutexSimulation.Report run(SimulatedWorld world, Backend backend) {
    return MutexSimulation.run(world, Sabotage.NONE, backend);
  }

  private static String explain(long seed, Backend backend) throws IOException {
    var report = run(SimulatedWorld.recording(seed), backend);
    var file = Path.of("target", "simulation", "mutex-" + backend + "-seed-" + seed + ".trace");
    Files.createDirectories(file.getParent());
    Files.write(file, report.trace());
    return String.join("\n", report.violations())
        + "\ntrace: "
        + file.toAbsolutePath()
        + "\nreplay: build/test MutexSimulationTest -Dholdfast.seed="
        + seed;
  }

  /** Sums over schedules: a run in which nothing happens proves nothing. */
  private record Totals(
      long failingSeed, long grants, long losses, long updates, long updatesLostUnfenced) {
    static final Totals NONE = new Totals(Long.MAX_VALUE, 0, 0, 0, 0);

    static Totals of(long seed, MutexSimulation.Report report) {
      return new Totals(
          report.violations().isEmpty() ? Long.MAX_VALUE : seed,
          report.grants(),
          report.losses(),
          report.updates(),
          report.updatesLostUnfenced());
    }

    Totals plus(Totals other) {
      return new Totals(
          Math.min(failingSeed, other.failingSeed),
          grants + other.grants,
          losses + other.losses,
          updates + other.updates,
          updatesLostUnfenced + other.updatesLostUnfenced);
    }

    void assertWorthwhile(long schedules) {
      var sums = schedules + " schedules: " + this;
      assertTrue(grants > 10 * schedules, sums);
      assertTrue(losses > schedules / 2, sums);
      assertTrue(updatesLostUnfenced > schedules / 100, sums);
    }
  }
}
