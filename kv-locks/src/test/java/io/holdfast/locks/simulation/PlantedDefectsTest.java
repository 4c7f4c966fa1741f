package io.holdfast.locks.simulation;

import static org.junit.jupiter.api.Assertions.fail;

import io.holdfast.kv.Condition;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.Operation;
import io.holdfast.kv.Transaction;
import io.holdfast.kv.Ttl;
import io.holdfast.simulation.SimulatedClient;
import io.holdfast.simulation.SimulatedWorld;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that each checker of the simulation finds a planted defect. */
@Tag("G27")
@Tag("G29")
@Tag("G30")
@Tag("extended")
class PlantedDefectsTest {
  /** A checker that needs more schedules than this to see its defect is too weak. */
  private static final int ENOUGH_SCHEDULES = 300;

  @Test
  void shouldCatchLocksGrantedWithoutALease() {
    expectRed("G27", altering(PlantedDefectsTest::withoutOwners));
  }

  @Test
  void shouldCatchGrantsThatBypassTheQueue() {
    expectRed("G30", altering(transaction -> without(transaction, PlantedDefectsTest::isOrder)));
  }

  @Test
  void shouldCatchTheGrantOfAHeldLock() {
    expectRed(
        "G29",
        altering(transaction -> without(transaction, Condition.KeyAbsent.class::isInstance)));
  }

  @Test
  void shouldCatchAHoldThatOutlivesItsLease() {
    expectRed("G29", FAST_SERVER);
  }

  @Test
  void shouldCatchAHoldThatOutlivesItsKeyOnPlainNats() {
    expectRed("G29", FAST_SERVER, Backend.NATS_2_9);
  }

  @Test
  void shouldCatchTheGrantOfAHeldLockOnPlainNats() {
    var overwriting =
        new Sabotage() {
          @Override
          public KeyValueStore store(KeyValueStore real) {
            return AlteredStore.overwriting(real);
          }
        };

    expectRed("G29", overwriting, Backend.NATS_2_11);
  }

  @Test
  void shouldCatchLeakedQueueEntries() {
    expectRed("G30", altering(PlantedDefectsTest::withoutTicketRemoval));
  }

  @Test
  void shouldCatchAViolatedMinimumHoldTime() {
    expectRed("REST", altering(PlantedDefectsTest::withShorterRests));
  }

  /**
   * A server whose clock runs a quarter too fast, more than the largest safety margin covers.
   * Clients with slow clocks would not do: they take the lead of their wall clock for a suspension.
   */
  static final Sabotage FAST_SERVER =
      new Sabotage() {
        @Override
        public void clocks(SimulatedWorld world, List<SimulatedClient> processes) {
          world.server().clockRate(1_250_000);
        }
      };

  private static void expectRed(String guarantee, Sabotage sabotage) {
    expectRed(guarantee, sabotage, Backend.HOLDFAST);
  }

  private static void expectRed(String guarantee, Sabotage sabotage, Backend backend) {
    for (long seed = 1; seed <= ENOUGH_SCHEDULES; seed++) {
      var found = MutexSimulation.run(SimulatedWorld.of(seed), sabotage, backend).violations();
      if (found.stream().anyMatch(violation -> violation.startsWith(guarantee))) {
        return;
      }
    }
    fail("no checker of " + guarantee + " noticed in " + ENOUGH_SCHEDULES + " schedules");
  }

  private static Sabotage altering(UnaryOperator<Transaction> alteration) {
    return new Sabotage() {
      @Override
      public KeyValueStore store(KeyValueStore real) {
        return AlteredStore.of(real, alteration);
      }
    };
  }

  static Transaction withoutOwners(Transaction transaction) {
    var operations =
        transaction.operations().stream()
            .map(operation ->
                operation instanceof Operation.Put put
                    ? new Operation.Put(
                        put.key(), put.value(), put.headers(), put.ttl(), null, put.rollup())
                    : operation)
            .toList();
    return new Transaction(transaction.conditions(), operations);
  }

  private static Transaction without(Transaction transaction, Predicate<Condition> removed) {
    return new Transaction(
        transaction.conditions().stream().filter(removed.negate()).toList(),
        transaction.operations());
  }

  private static boolean isOrder(Condition condition) {
    return condition instanceof Condition.NewestUnder || condition instanceof Condition.OldestUnder;
  }

  private static Transaction withoutTicketRemoval(Transaction transaction) {
    boolean grants =
        transaction.operations().size() == 2
            && transaction.operations().get(1) instanceof Operation.Delete;
    return grants
        ? new Transaction(transaction.conditions(), transaction.operations().subList(0, 1))
        : transaction;
  }

  private static Transaction withShorterRests(Transaction transaction) {
    var operations =
        transaction.operations().stream()
            .map(operation ->
                operation instanceof Operation.Put put && put.ttl().isFinite()
                    ? put.withTtl(new Ttl(put.ttl().nanos() / 4))
                    : operation)
            .toList();
    return new Transaction(transaction.conditions(), operations);
  }
}
