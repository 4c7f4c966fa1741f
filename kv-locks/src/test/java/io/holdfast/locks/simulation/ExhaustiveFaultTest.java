package io.holdfast.locks.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.KeyValueStore;
import io.holdfast.locks.simulation.FaultScenario.Fault;
import io.holdfast.simulation.SimulatedWorld;
import io.holdfast.simulation.support.Seeds;
import io.holdfast.simulation.support.TestDepth;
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
 * Runs a small scenario under every combination of a few faults, so it finds any protocol defect
 * that needs no more. {@code -Dholdfast.maxFaults=N} allows N faults per run, and {@code
 * -Dholdfast.orders=N} repeats everything with N orderings of simultaneous events.
 */
@Tag("G27")
@Tag("G28")
@Tag("G29")
@Tag("G30")
class ExhaustiveFaultTest {
  private static final int ORDERS = Integer.getInteger("holdfast.orders", TestDepth.of(1, 3));

  /** A fault causes more requests, which can suffer another fault. */
  private static final int MORE_REQUESTS = 6;

  @ParameterizedTest
  @EnumSource
  @Tag("extended")
  void shouldKeepTheMutexCorrectUnderEveryCombinationOfFaults(Backend backend) {
    long runs = 0;
    for (long order : Seeds.range(ORDERS).toArray()) {
      int requests =
          FaultScenario.run(SimulatedWorld.of(order), Map.of(), Sabotage.NONE, backend).requests()
              + MORE_REQUESTS;
      var choices = choices(requests, maxFaults(backend));
      runs += choices.size();
      long seed = order;
      Optional<String> wrong =
          choices.parallelStream()
              .flatMap(faults -> explain(seed, faults, backend).stream())
              .findFirst();
      assertEquals(Optional.empty(), wrong);
    }
    System.out.println(
        backend + ": " + runs + " runs with up to " + maxFaults(backend) + " faults each");
    assertTrue(runs > 100, runs + " runs");
  }

  private static int maxFaults(Backend backend) {
    return Integer.getInteger("holdfast.maxFaults", backend.plain() ? 1 : 2);
  }

  private static Optional<String> explain(long seed, Map<Integer, Fault> faults, Backend backend) {
    var found =
        FaultScenario.run(SimulatedWorld.of(seed), faults, Sabotage.NONE, backend).violations();
    return found.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "order "
                + seed
                + ", "
                + faults
                + ": "
                + found
                + "\n"
                + String.join(
                    "\n",
                    FaultScenario.run(
                            SimulatedWorld.recording(seed), faults, Sabotage.NONE, backend)
                        .trace()));
  }

  /** One fault is enough for a grant that outlives its session. */
  @Test
  void shouldFindAPlantedDefect() {
    var withoutOwners =
        new Sabotage() {
          @Override
          public KeyValueStore store(KeyValueStore real) {
            return AlteredStore.of(real, PlantedDefectsTest::withoutOwners);
          }
        };

    boolean found =
        choices(20, 1).stream()
            .map(faults ->
                FaultScenario.run(SimulatedWorld.of(1), faults, withoutOwners, Backend.HOLDFAST))
            .anyMatch(run -> !run.violations().isEmpty());

    assertTrue(found, "no run noticed");
  }

  /** All ways to have up to {@code most} faults among the first {@code requests}. */
  private static List<Map<Integer, Fault>> choices(int requests, int most) {
    var all = new ArrayList<Map<Integer, Fault>>(List.of(Map.of()));
    for (int from = 0, size = 0; size < most; size++) {
      int to = all.size();
      for (; from < to; from++) {
        Map<Integer, Fault> fewer = all.get(from);
        int last = fewer.keySet().stream().mapToInt(Integer::intValue).max().orElse(0);
        for (int request = last + 1; request <= requests; request++) {
          for (Fault fault : Fault.values()) {
            var more = new HashMap<>(fewer);
            more.put(request, fault);
            all.add(Map.copyOf(more));
          }
        }
      }
    }
    return all;
  }
}
