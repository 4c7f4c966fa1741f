package io.holdfast.locks.simulation;

import static org.junit.jupiter.api.Assertions.fail;

import io.holdfast.kv.Condition;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.Operation;
import io.holdfast.kv.Transaction;
import io.holdfast.simulation.SimulatedWorld;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests that each rule of read-write locks and semaphores fails without the condition that enforces
 * it.
 */
@Tag("G30")
class SharedDefectsTest {
  /** A checker that needs more schedules than this to see its defect is too weak. */
  private static final int ENOUGH_SCHEDULES = 300;

  @Test
  void shouldCatchWritersThatIgnoreReaders() {
    expectRed("EXCLUSION", Discipline.READ_WRITE, SharedDefectsTest::isAboutAllHolders);
  }

  @Test
  void shouldCatchReadersThatIgnoreWriters() {
    expectRed("EXCLUSION", Discipline.READ_WRITE, condition -> isUnder(condition, "writer."));
  }

  @Test
  void shouldCatchPermitsThatAreNotCounted() {
    expectRed("PERMITS", Discipline.SEMAPHORE, Condition.FewerUnder.class::isInstance);
  }

  @Test
  void shouldCatchGrantsThatIgnoreASemaphoreResize() {
    expectRed("PERMITS", Discipline.SEMAPHORE, SharedDefectsTest::isSize);
  }

  @Test
  void shouldCatchGrantsThatBypassTheQueue() {
    expectRed("ORDER", Discipline.SEMAPHORE, condition -> isUnder(condition, "queue."));
  }

  @Test
  void shouldCatchReadersThatOvertakeAPreferredWriter() {
    expectRed("ORDER", Discipline.READ_WRITE, condition -> isUnder(condition, "passing."));
  }

  @Test
  void shouldCatchPermitsGrantedWithoutALease() {
    expectRed("SESSION", Discipline.SEMAPHORE, altering(PlantedDefectsTest::withoutOwners));
  }

  @Test
  void shouldCatchAHoldThatOutlivesItsLease() {
    expectRed("HELD", Discipline.READ_WRITE, PlantedDefectsTest.FAST_SERVER);
  }

  private static boolean isAboutAllHolders(Condition condition) {
    return isUnder(condition, "held.");
  }

  private static boolean isUnder(Condition condition, String end) {
    return (condition instanceof Condition.NewestUnder newest && newest.prefix().endsWith(end))
        || (condition instanceof Condition.OldestUnder oldest && oldest.prefix().endsWith(end));
  }

  private static boolean isSize(Condition condition) {
    return condition instanceof Condition.KeyAt at && at.key().endsWith(".size");
  }

  private static void expectRed(
      String rule, Discipline discipline, Predicate<Condition> forgotten) {
    expectRed(rule, discipline, altering(transaction -> without(transaction, forgotten)));
  }

  private static Sabotage altering(UnaryOperator<Transaction> alteration) {
    return new Sabotage() {
      @Override
      public KeyValueStore store(KeyValueStore real) {
        return AlteredStore.of(real, alteration);
      }
    };
  }

  private static void expectRed(String rule, Discipline discipline, Sabotage sabotage) {
    for (long seed = 1; seed <= ENOUGH_SCHEDULES; seed++) {
      var found = SharedSimulation.run(SimulatedWorld.of(seed), discipline, sabotage).violations();
      if (found.stream().anyMatch(violation -> violation.startsWith(rule))) {
        return;
      }
    }
    fail("nobody noticed a breach of " + rule + " in " + ENOUGH_SCHEDULES + " schedules");
  }

  /** Affects only admissions. Changes of the size work normally. */
  private static Transaction without(Transaction transaction, Predicate<Condition> forgotten) {
    boolean admits =
        transaction.operations().get(0) instanceof Operation.Put put
            && put.key().contains(".held.");
    return admits
        ? new Transaction(
            transaction.conditions().stream().filter(forgotten.negate()).toList(),
            transaction.operations())
        : transaction;
  }
}
