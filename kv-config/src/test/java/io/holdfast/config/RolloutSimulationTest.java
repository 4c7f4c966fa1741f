package io.holdfast.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.simulation.FaultPlan;
import io.holdfast.simulation.SimulatedClient;
import io.holdfast.simulation.SimulatedWorld;
import io.holdfast.simulation.support.Seeds;
import io.holdfast.simulation.support.TestDepth;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/**
 * Tests in seeded simulations of a faulty network that only its audience sees a staged change,
 * always whole, and that all instances end at the promoted values. {@code -Dholdfast.seeds=N} sets
 * the number of seeds, and {@code -Dholdfast.seed=S} runs one.
 */
class RolloutSimulationTest {
  private static final int SCHEDULES = Seeds.count(TestDepth.of(100, 3000));
  private static final int CHANGES = 6;
  private static final Map<String, String> CANARY = Map.of("ring", "canary");

  @Test
  void shouldApplyStagedChangesAtomicallyAndOnlyToTargetedInstances() {
    long tried = Seeds.range(SCHEDULES).parallel().mapToInt(RolloutSimulationTest::run).sum();
    assertTrue(tried > 0 || Seeds.isReplay(), "no canary ever saw what was dropped later");
  }

  /** How many changes the canary saw and then lost, since they were dropped. */
  private static int run(long seed) {
    var repeat = "replay: build/test RolloutSimulationTest -Dholdfast.seed=" + seed;
    var world = SimulatedWorld.of(seed);
    var random = world.randomForScript();
    var settings = new SettingsWriter(world);
    var writer = ConfigWriter.on(settings.bucket());
    var rollout = Rollout.on(settings.bucket());
    world.faults(FaultPlan.HARSH);
    var canary = new Follower(world.client("canary"), CANARY);
    var other = new Follower(world.client("other"), Map.of());

    List<Integer> promoted = new ArrayList<>(List.of(0));
    for (int i = 1; i <= CHANGES; i++) {
      var edit = writer.edit().put("pair", new Pair(i, i));
      settings.done(() -> rollout.stageAsync(edit, Audience.percent(100).labels(CANARY)));
      world.time().advance(Duration.ofMillis(random.nextLong(1000)));
      if (random.nextInt(4) == 0) {
        world.server().changeLeader(Duration.ofMillis(random.nextLong(2000)));
      }
      if (random.nextBoolean()) {
        settings.done(rollout::promoteAsync);
        promoted.add(i);
      } else {
        settings.done(rollout::dropAsync);
      }
      world.time().advance(Duration.ofMillis(random.nextLong(400)));
      assertEquals(Optional.empty(), canary.pair.rejection(), repeat);
      assertEquals(Optional.empty(), other.pair.rejection(), repeat);
    }
    world.faults(FaultPlan.NONE);
    world.time().advance(Duration.ofMinutes(1));

    int last = promoted.get(promoted.size() - 1);
    assertEquals(last, canary.pair.get().left(), repeat);
    assertEquals(last, other.pair.get().left(), repeat);
    assertTrue(promoted.containsAll(other.seen), repeat + ": " + other.seen + " of " + promoted);
    canary.view.close();
    other.view.close();
    canary.seen.removeAll(promoted);
    return canary.seen.size();
  }

  /** An instance and its notifications. */
  private static final class Follower {
    final ConfigView view;
    final ConfigValue<Pair> pair;
    final List<Integer> seen = new ArrayList<>();

    Follower(SimulatedClient client, Map<String, String> labels) {
      view =
          ConfigView.connecting(
              client::store,
              SettingsWriter.BUCKET,
              ConfigOptions.on(client.scheduler())
                  .closeTimeout(Duration.ZERO)
                  .instance(client.name(), labels));
      pair = view.bind("pair", new Pair(0, 0));
      pair.onChange((before, after) -> seen.add(after.left()));
    }
  }
}
