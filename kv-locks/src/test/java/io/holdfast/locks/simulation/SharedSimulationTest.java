package io.holdfast.locks.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.simulation.SimulatedWorld;
import io.holdfast.simulation.support.SeedRunner;
import io.holdfast.simulation.support.Seeds;
import io.holdfast.simulation.support.TestDepth;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests read-write locks and semaphores in seeded simulations. {@code
 * -Dholdfast.shared.schedules=N} sets the number of seeds, and {@code -Dholdfast.seed=S} runs one.
 */
@Tag("G30")
@Tag("extended")
class SharedSimulationTest {
  private static final int SCHEDULES = Seeds.count(TestDepth.of(30, 1_500));

  @ParameterizedTest
  @EnumSource
  void shouldKeepSharedLocksCorrectUnderRandomFaults(Discipline discipline) throws IOException {
    int count = Integer.getInteger("holdfast.shared.schedules", SCHEDULES);
    var runner =
        new SeedRunner<>(
            getClass(),
            discipline.toString(),
            world -> SharedSimulation.run(world, discipline, Sabotage.NONE));

    long grants = runner.checkAll(count).stream().mapToLong(SharedSimulation.Report::grants).sum();

    assertTrue(Seeds.isReplay() || grants > 10L * count, grants + " grants prove little");
  }

  @ParameterizedTest
  @EnumSource
  void shouldReplayTheSameScheduleForASeed(Discipline discipline) {
    for (long seed = 1; seed <= 10; seed++) {
      assertEquals(
          replay(discipline, seed).trace(), replay(discipline, seed).trace(), "seed " + seed);
    }
  }

  private static SharedSimulation.Report replay(Discipline discipline, long seed) {
    return SharedSimulation.run(SimulatedWorld.recording(seed), discipline, Sabotage.NONE);
  }
}
