package io.holdfast.simulation.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.simulation.history.Op.Kind;
import io.holdfast.simulation.history.Op.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the linearizability search against an exhaustive one, on small histories. */
@Tag("G1")
class LinearizableTest {
  private static final List<Kind> KINDS = List.of(Kind.values());
  private static final int HISTORIES = 30_000;
  private static final int MOST_CALLS = 6;
  private static final int MOMENTS = 12;

  @Test
  void shouldAgreeWithABruteForceSearch() {
    int wrong = 0;
    for (int seed = 0; seed < HISTORIES; seed++) {
      List<Op> history = history(new Random(seed));
      boolean possible = isPossible(history, new boolean[history.size()], null);
      if (!possible) {
        wrong++;
      }
      int shown = seed;
      assertEquals(
          possible,
          Linearizable.violations(history).isEmpty(),
          () -> "seed " + shown + ": " + history);
    }
    int bad = wrong;
    // Both kinds must be frequent, or the comparison proves little.
    assertTrue(bad > HISTORIES / 10 && bad < HISTORIES * 9 / 10, () -> bad + " have no order");
  }

  private static List<Op> history(Random random) {
    int calls = 1 + random.nextInt(MOST_CALLS);
    var history = new ArrayList<Op>();
    for (int i = 0; i < calls; i++) {
      Kind kind = KINDS.get(random.nextInt(KINDS.size()));
      long began = random.nextInt(MOMENTS);
      // Most are short, so that real time decides.
      long ended = began + random.nextInt(1 + MOMENTS / 3);
      boolean writes = kind != Kind.GET && kind != Kind.DELETE;
      history.add(
          new Op(
              "c" + i,
              kind,
              "k",
              writes ? "v" + i : kind == Kind.GET ? valueOrNone(random, calls) : null,
              kind == Kind.UPDATE ? "v" + random.nextInt(calls) : null,
              outcome(kind, random),
              0,
              began,
              ended));
    }
    return history;
  }

  private static @Nullable String valueOrNone(Random random, int calls) {
    return random.nextInt(4) == 0 ? null : "v" + random.nextInt(calls);
  }

  private static Outcome outcome(Kind kind, Random random) {
    int dice = random.nextInt(10);
    if (kind == Kind.GET || dice < 6) {
      return Outcome.OK;
    }
    return dice < 9 ? Outcome.UNKNOWN : Outcome.FAIL;
  }

  /**
   * Applies the definition directly: a call may come next if no remaining call ended before it
   * began.
   */
  private static boolean isPossible(List<Op> history, boolean[] gone, @Nullable String value) {
    boolean allTold = true;
    for (int i = 0; i < gone.length; i++) {
      allTold &= gone[i] || history.get(i).outcome() != Outcome.OK;
    }
    if (allTold) {
      return true;
    }
    for (int i = 0; i < gone.length; i++) {
      Op op = history.get(i);
      if (gone[i] || op.outcome() == Outcome.FAIL || isOverdue(history, gone, op)) {
        continue;
      }
      boolean happens =
          switch (op.kind()) {
            case GET -> Objects.equals(op.value(), value);
            case PUT, DELETE -> true;
            case CREATE -> value == null;
            case UPDATE -> Objects.equals(op.expected(), value);
          };
      if (happens) {
        gone[i] = true;
        boolean possible = isPossible(history, gone, op.kind() == Kind.GET ? value : op.value());
        gone[i] = false;
        if (possible) {
          return true;
        }
      }
    }
    return false;
  }

  /** Returns whether a remaining call with a known outcome ended before this one began. */
  private static boolean isOverdue(List<Op> history, boolean[] gone, Op op) {
    for (int i = 0; i < gone.length; i++) {
      Op other = history.get(i);
      if (!gone[i] && other.outcome() == Outcome.OK && other.ended() < op.began()) {
        return true;
      }
    }
    return false;
  }
}
