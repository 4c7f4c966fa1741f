package io.holdfast.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.simulation.FaultPlan;
import io.holdfast.simulation.SimulatedWorld;
import io.holdfast.simulation.support.Seeds;
import io.holdfast.simulation.support.TestDepth;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests in seeded simulations of a faulty network that a view shows no partial transaction, never
 * goes back, and ends at the stored values. {@code -Dholdfast.seeds=N} sets the number of seeds,
 * and {@code -Dholdfast.seed=S} runs one.
 */
@Tag("extended")
class FollowingSimulationTest {
  // Reported for another library: components see a mix of old and new values.
  // https://github.com/spring-cloud/spring-cloud-config/issues/1562

  private static final int SCHEDULES = Seeds.count(TestDepth.of(300, 15_000));
  private static final int WRITES = 12;

  @Test
  void shouldApplyTransactionsAtomicallyAndInOrderUnderRandomFaults() {
    Seeds.range(SCHEDULES).parallel().forEach(FollowingSimulationTest::run);
  }

  private static void run(long seed) {
    var repeat = "replay: build/test FollowingSimulationTest -Dholdfast.seed=" + seed;
    var world = SimulatedWorld.of(seed);
    var random = world.randomForScript();
    var settings = new SettingsWriter(world);
    var writer = ConfigWriter.on(settings.bucket());
    var client = world.client("service");
    world.faults(FaultPlan.HARSH);
    var view =
        ConfigView.connecting(
            client::store,
            SettingsWriter.BUCKET,
            ConfigOptions.on(client.scheduler())
                .checkInterval(seed % 2 == 0 ? Duration.ofSeconds(3) : Duration.ofDays(1)));
    var pair = view.bind("pair", new Pair(0, 0));
    List<Integer> seen = new ArrayList<>();
    pair.onChange((before, after) -> seen.add(after.left()));
    List<String> told = new ArrayList<>();
    view.onChange("pair.*", diff -> told.add(diff.changes().get(0).after().orElse("")));

    for (int i = 1; i <= WRITES; i++) {
      settings.commit(writer.edit().put("pair", new Pair(i, i)).put("other", i));
      world.time().advance(Duration.ofMillis(random.nextLong(400)));
      if (random.nextInt(8) == 0) {
        world.server().changeLeader(Duration.ofMillis(random.nextLong(2000)));
      } else if (random.nextInt(8) == 0) {
        client.disconnect();
        world.time().advance(Duration.ofMillis(random.nextLong(5000)));
        client.reconnect();
      }
      assertEquals(Optional.empty(), pair.rejection(), repeat);
    }
    world.faults(FaultPlan.NONE);
    world.time().advance(Duration.ofMinutes(1));

    assertEquals(WRITES, pair.get().left(), repeat);
    assertEquals(Integer.toString(WRITES), view.get("other").orElse("none"), repeat);
    assertEquals(ConfigView.State.CURRENT, view.state(), repeat);
    assertTrue(isRising(seen) && seen.get(seen.size() - 1) == WRITES, repeat + ": " + seen);
    assertEquals(seen.stream().map(String::valueOf).toList(), told, repeat);
    view.close();
  }

  private static boolean isRising(List<Integer> numbers) {
    for (int i = 1; i < numbers.size(); i++) {
      if (numbers.get(i) <= numbers.get(i - 1)) {
        return false;
      }
    }
    return !numbers.isEmpty();
  }
}
