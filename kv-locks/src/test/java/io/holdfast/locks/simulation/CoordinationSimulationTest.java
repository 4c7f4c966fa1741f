package io.holdfast.locks.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.Condition;
import io.holdfast.kv.Transaction;
import io.holdfast.simulation.SimulatedWorld;
import io.holdfast.simulation.support.SeedRunner;
import io.holdfast.simulation.support.Seeds;
import io.holdfast.simulation.support.TestDepth;
import java.io.IOException;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests latches and barriers in seeded simulations. {@code -Dholdfast.coordination.schedules=N}
 * sets the number of seeds, and {@code -Dholdfast.seed=S} runs one.
 */
@Tag("extended")
class CoordinationSimulationTest {
  private static final int SCHEDULES = Seeds.count(TestDepth.of(20, 300));

  /** A simulation that needs more schedules than this to see a defect is too weak. */
  private static final int ENOUGH_SCHEDULES = 100;

  /** What is simulated. */
  enum Recipe {
    MULTI_LOCK("ALL HELD") {
      @Override
      Play play(Fleet fleet) {
        return new MultiLockPlay(fleet);
      }

      @Override
      boolean isVital(Condition condition) {
        return condition instanceof Condition.KeyAbsent;
      }
    },
    LATCH("COUNTED ONCE") {
      @Override
      Play play(Fleet fleet) {
        return new LatchPlay(fleet);
      }

      @Override
      boolean isVital(Condition condition) {
        return condition instanceof Condition.KeyAt;
      }
    },
    BARRIER("ALL THERE") {
      @Override
      Play play(Fleet fleet) {
        return new BarrierPlay(fleet);
      }

      @Override
      boolean isVital(Condition condition) {
        return condition instanceof Condition.KeyAt at && at.key().endsWith(".round");
      }
    },
    LEASES("REVOKED") {
      @Override
      Play play(Fleet fleet) {
        return new LeasePlay(fleet);
      }

      @Override
      boolean isVital(Condition condition) {
        return false;
      }

      // Makes every revocation a no-op.
      @Override
      Transaction defect(Transaction transaction) {
        return new Transaction(List.of(new Condition.KeyLive("missing")), transaction.operations());
      }
    };

    /** The rule that breaks if essential conditions are missing. */
    private final String rule;

    Recipe(String rule) {
      this.rule = rule;
    }

    abstract Play play(Fleet fleet);

    /** Returns whether its transactions need {@code condition}. */
    abstract boolean isVital(Condition condition);

    Transaction defect(Transaction transaction) {
      return new Transaction(
          transaction.conditions().stream().filter(each -> !isVital(each)).toList(),
          transaction.operations());
    }

    Fleet.Report run(SimulatedWorld world, UnaryOperator<Transaction> alteration) {
      return Fleet.run(world, alteration, this::play);
    }
  }

  @ParameterizedTest
  @EnumSource
  void shouldKeepEachRecipeCorrectUnderRandomFaults(Recipe recipe) throws IOException {
    int count = Integer.getInteger("holdfast.coordination.schedules", SCHEDULES);
    var runner =
        new SeedRunner<>(
            getClass(), recipe.toString(), world -> recipe.run(world, UnaryOperator.identity()));

    long turns = runner.checkAll(count).stream().mapToLong(Fleet.Report::turns).sum();

    assertTrue(Seeds.isReplay() || turns > 10L * count, turns + " turns prove little");
  }

  @ParameterizedTest
  @EnumSource
  void shouldReplayTheSameScheduleForASeed(Recipe recipe) {
    for (long seed = 1; seed <= 5; seed++) {
      assertEquals(replay(recipe, seed).trace(), replay(recipe, seed).trace(), "seed " + seed);
    }
  }

  @ParameterizedTest
  @EnumSource
  void shouldCatchTransactionsThatLackARequiredCondition(Recipe recipe) {
    assertTrue(
        LongStream.rangeClosed(1, ENOUGH_SCHEDULES)
            .mapToObj(seed -> recipe.run(SimulatedWorld.of(seed), recipe::defect).violations())
            .anyMatch(found -> found.stream().anyMatch(each -> each.startsWith(recipe.rule))));
  }

  private static Fleet.Report replay(Recipe recipe, long seed) {
    return recipe.run(SimulatedWorld.recording(seed), UnaryOperator.identity());
  }
}
