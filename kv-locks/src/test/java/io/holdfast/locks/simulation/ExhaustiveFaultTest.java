package io.holdfast.locks.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.KeyValueStore;
import io.holdfast.locks.simulation.SmallScope.Mishap;
import io.holdfast.testkit.simulation.SimulatedWorld;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Every choice of so many mishaps in a small play, none left out: where a fault of the protocol
 * needs no more than these, it is found for certain. {@code -Dholdfast.mishaps=N} has up to N of
 * them in each run, {@code -Dholdfast.orders=N} repeats all with N orders of what happens at once.
 */
@Tag("G27")
@Tag("G28")
@Tag("G29")
@Tag("G30")
class SmallScopeTest {
  private static final int ORDERS =
      Integer.getInteger("holdfast.orders", Boolean.getBoolean("holdfast.soak") ? 3 : 1);

  /** More requests are sent after a mishap, which may meet with another one. */
  private static final int MORE_REQUESTS = 6;

  @ParameterizedTest
  @EnumSource
  @Tag("extended")
  void shouldKeepItsGuaranteesUnderEveryCombinationOfFaults(Backend backend) {
    long runs = 0;
    for (long order = 1; order <= ORDERS; order++) {
      int requests =
          SmallScope.run(SimulatedWorld.of(order), Map.of(), Sabotage.NONE, backend).requests()
              + MORE_REQUESTS;
      var choices = choices(requests, mishaps(backend));
      runs += choices.size();
      long seed = order;
      Optional<String> wrong =
          choices.parallelStream()
              .flatMap(mishaps -> explain(seed, mishaps, backend).stream())
              .findFirst();
      assertEquals(Optional.empty(), wrong);
    }
    System.out.println(
        backend + ": " + runs + " runs with up to " + mishaps(backend) + " mishaps each");
    assertTrue(runs > 100, runs + " runs");
  }

  private static int mishaps(Backend backend) {
    return Integer.getInteger("holdfast.mishaps", backend.plain() ? 1 : 2);
  }

  private static Optional<String> explain(
      long seed, Map<Integer, Mishap> mishaps, Backend backend) {
    var found =
        SmallScope.run(SimulatedWorld.of(seed), mishaps, Sabotage.NONE, backend).violations();
    return found.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "order "
                + seed
                + ", "
                + mishaps
                + ": "
                + found
                + "\n"
                + String.join(
                    "\n",
                    SmallScope.run(SimulatedWorld.recording(seed), mishaps, Sabotage.NONE, backend)
                        .trace()));
  }

  /** One mishap is enough for a grant that outlives its session. */
  @Test
  void shouldFindAPlantedDefect() {
    var withoutOwners =
        new Sabotage() {
          @Override
          public KeyValueStore store(KeyValueStore real) {
            return AlteredStore.of(real, PlantedDefectsTest::withoutOwners);
          }
        };

    long found =
        choices(20, 1).stream()
            .map(
                mishaps ->
                    SmallScope.run(SimulatedWorld.of(1), mishaps, withoutOwners, Backend.HOLDFAST))
            .filter(run -> !run.violations().isEmpty())
            .count();

    assertTrue(found > 0, "no run noticed");
  }

  /** All ways to have up to {@code most} mishaps among the first {@code requests}. */
  private static List<Map<Integer, Mishap>> choices(int requests, int most) {
    var all = new ArrayList<Map<Integer, Mishap>>(List.of(Map.of()));
    for (int from = 0, size = 0; size < most; size++) {
      int to = all.size();
      for (; from < to; from++) {
        Map<Integer, Mishap> fewer = all.get(from);
        int last = fewer.keySet().stream().mapToInt(Integer::intValue).max().orElse(0);
        for (int request = last + 1; request <= requests; request++) {
          for (Mishap mishap : Mishap.values()) {
            var more = new HashMap<>(fewer);
            more.put(request, mishap);
            all.add(Map.copyOf(more));
          }
        }
      }
    }
    return all;
  }
}
