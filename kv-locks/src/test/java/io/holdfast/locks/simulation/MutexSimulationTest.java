package io.holdfast.locks.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.simulation.SimulatedWorld;
import io.holdfast.simulation.support.SeedRunner;
import io.holdfast.simulation.support.Seeds;
import io.holdfast.simulation.support.TestDepth;
import java.io.IOException;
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

    var reports = runner(backend).checkAll(count);

    // A run in which nothing happens proves nothing.
    if (!Seeds.isReplay()) {
      long grants = reports.stream().mapToLong(MutexSimulation.Report::grants).sum();
      long losses = reports.stream().mapToLong(MutexSimulation.Report::losses).sum();
      long unfenced = reports.stream().mapToLong(MutexSimulation.Report::updatesLostUnfenced).sum();
      assertTrue(grants > 10L * count, grants + " grants prove little");
      assertTrue(losses > count / 2, losses + " losses prove little");
      assertTrue(unfenced > count / 100, unfenced + " updates lost without fencing prove little");
    }
  }

  /**
   * Schedules that once found a defect, beyond those of a normal build: a lease revived by its late
   * creation, and a late ticket of an ended attempt that was granted the lock for good.
   */
  @ParameterizedTest
  @ValueSource(longs = {11_485, 146_258})
  void shouldKeepTheMutexCorrectForSeedsThatOnceFailed(long seed) throws IOException {
    runner(Backend.HOLDFAST).check(seed);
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
    runner(Backend.NATS_2_9).check(1985);
  }

  private static String trace(long seed) {
    return String.join("\n", run(SimulatedWorld.recording(seed), Backend.HOLDFAST).trace());
  }

  private static MutexSimulation.Report run(SimulatedWorld world, Backend backend) {
    return MutexSimulation.run(world, Sabotage.NONE, backend);
  }

  private static SeedRunner<MutexSimulation.Report> runner(Backend backend) {
    return new SeedRunner<>(
        MutexSimulationTest.class, "mutex-" + backend, world -> run(world, backend));
  }
}
