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
import java.util.concurrent.atomic.LongAdder;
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
    var grants = new LongAdder();

    var failing =
        Seeds.range(count)
            .parallel()
            .filter(
                seed -> {
                  var report =
                      SharedSimulation.run(SimulatedWorld.of(seed), discipline, Sabotage.NONE);
                  grants.add(report.grants());
                  return !report.violations().isEmpty();
                })
            .min();

    if (failing.isPresent()) {
      fail(explain(discipline, failing.getAsLong()));
    }
    assertTrue(Seeds.isReplay() || grants.sum() > 10L * count, grants + " grants prove little");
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

  private static String explain(Discipline discipline, long seed) throws IOException {
    var report = replay(discipline, seed);
    var file = Path.of("target", "simulation", discipline + "-seed-" + seed + ".trace");
    Files.createDirectories(file.getParent());
    Files.write(file, report.trace());
    return String.join("\n", report.violations())
        + "\ntrace: "
        + file.toAbsolutePath()
        + "\nreplay: build/test SharedSimulationTest -Dholdfast.seed="
        + seed;
  }
}
