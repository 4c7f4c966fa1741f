package io.holdfast.simulation.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.holdfast.simulation.history.Op.Kind;
import io.holdfast.simulation.history.Op.Outcome;
import io.holdfast.simulation.history.Watched.Event;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests that the checkers accept exactly the valid histories. */
class HistoryTest {
  private static Op op(
      Kind kind,
      @Nullable String value,
      @Nullable String expected,
      Outcome outcome,
      long revision,
      long began,
      long ended) {
    return new Op("c", kind, "k", value, expected, outcome, revision, began, ended);
  }

  private static Op put(String value, long revision, long began, long ended) {
    return op(Kind.PUT, value, null, Outcome.OK, revision, began, ended);
  }

  private static Op get(@Nullable String value, long revision, long began, long ended) {
    return op(Kind.GET, value, null, Outcome.OK, revision, began, ended);
  }

  private static Op unknown(String value, long began) {
    return op(Kind.PUT, value, null, Outcome.UNKNOWN, 0, began, began + 5);
  }

  private static void wrong(Op... history) {
    assertFalse(Linearizable.violations(List.of(history)).isEmpty());
  }

  private static void right(Op... history) {
    assertEquals(List.of(), Linearizable.violations(List.of(history)));
  }

  @Test
  void shouldRefuseAStaleRead() {
    wrong(put("a", 1, 0, 1), put("b", 2, 2, 3), get("a", 1, 4, 5));
    right(put("a", 1, 0, 1), put("b", 2, 2, 5), get("a", 1, 3, 4));
  }

  @Test
  void shouldRefuseALostWrite() {
    wrong(put("a", 1, 0, 1), get(null, 0, 2, 3));
    right(put("a", 1, 0, 3), get(null, 0, 1, 2));
  }

  @Test
  void shouldRejectAReadOfAnOverwrittenValue() {
    wrong(put("a", 1, 0, 1), put("b", 2, 0, 1), get("a", 1, 2, 3), get("b", 2, 4, 5));
    right(put("a", 1, 0, 1), put("b", 2, 0, 1), get("b", 2, 2, 3), get("b", 2, 4, 5));
  }

  @Test
  void shouldRefuseAReadOfAWriteThatBeganLater() {
    wrong(get("a", 1, 0, 1), put("a", 1, 2, 3));
  }

  @Test
  void shouldRejectTwoSuccessfulUpdatesThatExpectTheSameValue() {
    wrong(
        put("a", 1, 0, 1),
        op(Kind.UPDATE, "b", "a", Outcome.OK, 2, 2, 5),
        op(Kind.UPDATE, "c", "a", Outcome.OK, 3, 2, 5));
  }

  @Test
  void shouldRefuseACreateOverALiveKey() {
    wrong(put("a", 1, 0, 1), op(Kind.CREATE, "b", null, Outcome.OK, 2, 2, 3));
    right(
        put("a", 1, 0, 1),
        op(Kind.DELETE, null, null, Outcome.UNKNOWN, 0, 1, 2),
        op(Kind.CREATE, "b", null, Outcome.OK, 3, 7, 8));
  }

  @Test
  void shouldAllowAnIndeterminateWriteToApplyLateOrNeverButNotTwice() {
    right(put("a", 1, 0, 1), unknown("b", 2), get("a", 1, 20, 21), get("b", 2, 30, 31));
    right(put("a", 1, 0, 1), unknown("b", 2), get("a", 1, 20, 21));
    wrong(
        put("a", 1, 0, 1),
        unknown("b", 2),
        get("b", 2, 20, 21),
        put("c", 3, 22, 23),
        get("b", 2, 30, 31));
  }

  @Test
  void shouldRejectAReadOfAFailedWrite() {
    wrong(op(Kind.PUT, "a", null, Outcome.FAIL, 0, 0, 1), get("a", 1, 2, 3));
  }

  @Test
  void shouldRejectRevisionsThatAreOutOfOrder() {
    assertEquals(1, Revisions.violations(List.of(put("a", 1, 0, 1), put("b", 1, 2, 3))).size());
    assertEquals(1, Revisions.violations(List.of(put("a", 2, 0, 1), put("b", 1, 2, 3))).size());
    assertEquals(1, Revisions.violations(List.of(put("a", 1, 0, 1), get("b", 1, 2, 3))).size());
    assertEquals(
        1,
        Revisions.violations(List.of(put("a", 1, 0, 1), put("b", 2, 2, 3), get("a", 1, 4, 5)))
            .size());
    assertEquals(
        List.of(),
        Revisions.violations(List.of(put("a", 1, 0, 3), put("b", 2, 2, 3), get("b", 2, 4, 5))));
  }

  @Test
  void shouldRejectWatchesWithMissingRepeatedOrWrongEvents() {
    List<Op> history = List.of(put("a", 1, 0, 1), put("b", 2, 2, 3), put("c", 3, 4, 5));
    assertEquals(
        List.of(),
        Watched.violations(
            "w", 1, List.of(new Event("k", 1, "a"), new Event("k", 3, "c")), history));
    assertEquals(
        1,
        Watched.violations("w", 1, List.of(new Event("k", 2, "b"), new Event("k", 1, "a")), history)
            .size());
    assertEquals(
        1,
        Watched.violations("w", 1, List.of(new Event("k", 1, "a"), new Event("k", 2, "x")), history)
            .size());
    assertEquals(
        3,
        Watched.violations(
                "w", 1, List.of(new Event("k", 1, "a"), new Event("other", 4, "c")), history)
            .size());
    List<Op> refused = List.of(put("a", 1, 0, 1), op(Kind.PUT, "f", null, Outcome.FAIL, 0, 2, 3));
    assertEquals(
        1,
        Watched.violations("w", 1, List.of(new Event("k", 1, "a"), new Event("k", 2, "f")), refused)
            .size());
  }

  private static Op delete(long revision, long began, long ended) {
    return op(Kind.DELETE, null, null, Outcome.OK, revision, began, ended);
  }

  private static Op putOfOther(String value, long revision, long began, long ended) {
    return new Op("c", Kind.PUT, "other", value, null, Outcome.OK, revision, began, ended);
  }

  @Test
  void shouldRejectAWatchThatMissedItsFirstEvent() {
    List<Op> history = List.of(put("a", 1, 0, 1), putOfOther("b", 2, 2, 3));
    List<Event> late = List.of(new Event("other", 2, "b"));

    assertEquals(1, Watched.violations("w", 1, late, history).size());
    assertEquals(List.of(), Watched.violations("w", 2, late, history));
  }

  @Test
  void shouldRejectAWatchThatMissedADelete() {
    List<Op> history = List.of(put("a", 1, 0, 1), delete(2, 2, 3), putOfOther("b", 3, 4, 5));
    var first = new Event("k", 1, "a");
    var last = new Event("other", 3, "b");

    assertEquals(1, Watched.violations("w", 1, List.of(first, last), history).size());
    assertEquals(
        1,
        Watched.violations("w", 1, List.of(first, new Event("k", 2, "a"), last), history).size());
    assertEquals(
        List.of(),
        Watched.violations("w", 1, List.of(first, new Event("k", 2, ""), last), history));
  }

  @Test
  void shouldRejectDeleteRevisionsThatAreOutOfOrder() {
    assertEquals(1, Revisions.violations(List.of(put("a", 2, 0, 1), delete(1, 2, 3))).size());
    assertEquals(
        1,
        Revisions.violations(List.of(put("a", 1, 0, 1), delete(2, 2, 3), get("a", 1, 4, 5)))
            .size());
  }

  @Test
  void shouldRejectANodeWithMissingOrUnexpectedValues() {
    List<Op> history = List.of(put("a", 1, 0, 1), op(Kind.PUT, "f", null, Outcome.FAIL, 0, 2, 3));
    assertEquals(List.of(), Kept.violations("n1", Map.of("k", "a"), history));
    assertEquals(1, Kept.violations("n1", Map.of(), history).size());
    assertEquals(2, Kept.violations("n1", Map.of("k", "f"), history).size());
    assertEquals(1, Kept.violations("n1", Map.of("k", "a", "z", "y"), history).size());
  }

  /** Histories of a real register, in which calls overlap, and answers get lost. */
  @Test
  void shouldAcceptHistoriesOfALinearizableRegister() {
    for (int seed = 0; seed < 300; seed++) {
      List<Op> history = new Register(seed).history();
      assertEquals(List.of(), Linearizable.violations(history), "seed " + seed);
      assertEquals(List.of(), Revisions.violations(history), "seed " + seed);
    }
  }

  /** A stale read can still be valid if it overlaps the later writes, so not all are refused. */
  @Test
  void shouldRefuseMostHistoriesInWhichOneReadIsStale() {
    int refused = 0;
    int altered = 0;
    for (int seed = 0; seed < 300; seed++) {
      var register = new Register(seed);
      List<Op> history = new ArrayList<>(register.history());
      if (register.makeOneReadStale(history)) {
        altered++;
        refused += Linearizable.violations(history).isEmpty() ? 0 : 1;
      }
    }
    assertEquals(true, altered > 200 && refused > altered * 3 / 4, refused + " of " + altered);
  }

  private static final class Register {
    private final Random random;
    private final List<Op> history = new ArrayList<>();
    private final List<String> values = new ArrayList<>();
    private @Nullable String value;
    private long revision;
    private long at;
    private int written;

    Register(int seed) {
      random = new Random(seed);
      for (int i = 0; i < 60; i++) {
        step();
      }
    }

    List<Op> history() {
      return history;
    }

    private void step() {
      at += 10;
      long began = at - random.nextInt(25);
      long ended = at + random.nextInt(25);
      int dice = random.nextInt(10);
      if (dice < 5) {
        history.add(get(value, value == null ? 0 : revision, began, ended));
        return;
      }
      String next = "v" + written++;
      boolean known = random.nextInt(5) > 0;
      if (!known && random.nextBoolean()) {
        history.add(op(Kind.PUT, next, null, Outcome.UNKNOWN, 0, began, ended));
        return;
      }
      Outcome outcome = known ? Outcome.OK : Outcome.UNKNOWN;
      if (dice == 5) {
        revision++;
        history.add(op(Kind.DELETE, null, null, outcome, known ? revision : 0, began, ended));
        value = null;
        return;
      }
      Kind kind = dice == 6 && value != null ? Kind.UPDATE : Kind.PUT;
      revision++;
      history.add(
          op(
              kind,
              next,
              kind == Kind.UPDATE ? value : null,
              outcome,
              known ? revision : 0,
              began,
              ended));
      value = next;
      values.add(next);
    }

    /** Makes the last eligible read four values stale. Returns false if there is none. */
    boolean makeOneReadStale(List<Op> changed) {
      for (int i = changed.size() - 1; i >= 0; i--) {
        Op op = changed.get(i);
        int index = op.reads() && op.value() != null ? values.indexOf(op.value()) : -1;
        if (index >= 4) {
          changed.set(i, get(values.get(index - 4), 0, op.began(), op.ended()));
          return true;
        }
      }
      return false;
    }
  }
}
