package io.holdfast.raft.internal.read;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.UnavailableException;
import io.holdfast.raft.internal.engine.ReadConfirmation;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("G1")
class ReadBarrierTest {
  private final List<ReadConfirmation> rounds = new ArrayList<>();
  private boolean alone;
  private final ReadBarrier fence = new ReadBarrier(() -> alone, rounds::add);

  @Test
  void shouldAllowAReadWithoutQuorumConfirmationOnlyOnASingleNode() {
    alone = true;
    assertTrue(fence.await().isDone());
    assertEquals(0, rounds.size());

    alone = false;
    assertFalse(fence.await().isDone(), "others may have acknowledged writes: they must be asked");
    assertEquals(1, rounds.size());
  }

  @Test
  void shouldFailReadsAfterCloseEvenOnASingleNode() {
    alone = true;
    fence.close(new UnavailableException("closed"));

    assertThrows(CompletionException.class, fence.await()::join);
  }

  @Test
  void shouldDeferReadsThatArriveDuringAQuorumCheckToTheNextCheck() {
    var first = fence.await();
    var second = fence.await();
    var third = fence.await();
    assertEquals(1, rounds.size());

    rounds.get(0).confirmed();

    assertTrue(first.isDone());
    assertFalse(
        second.isDone() || third.isDone(),
        "a round under way must not serve a read that began after it");
    assertEquals(2, rounds.size());
    rounds.get(1).confirmed();
    assertTrue(second.isDone() && third.isDone());
    assertEquals(2, rounds.size());
  }

  @Test
  void shouldFailOnlyTheReadsWhoseQuorumCheckFailed() {
    var first = fence.await();
    var second = fence.await();

    rounds.get(0).failed(() -> new UnavailableException("no leader"));
    rounds.get(1).confirmed();

    assertThrows(CompletionException.class, first::join);
    second.join();
  }

  @Test
  void shouldFailEachCallerWithASeparateExceptionInstance() {
    var first = fence.await();
    var second = fence.await();
    var third = fence.await();
    rounds.get(0).confirmed();
    first.join();

    rounds.get(1).failed(() -> new UnavailableException("no leader"));

    var seconds = assertThrows(CompletionException.class, second::join).getCause();
    var thirds = assertThrows(CompletionException.class, third::join).getCause();
    assertNotSame(seconds, thirds, "waiting adds traces to an exception");
  }

  @Test
  void shouldFailPendingAndNewReadsOnClose() {
    var underWay = fence.await();
    var waiting = fence.await();

    fence.close(new UnavailableException("closed"));

    assertThrows(CompletionException.class, waiting::join);
    assertThrows(CompletionException.class, fence.await()::join);
    rounds.get(0).confirmed();
    underWay.join();
  }

  @Test
  void shouldRejectReadsBeyondTheLimitWhileAQuorumCheckIsPending() {
    for (int i = 0; i <= ReadBarrier.MAX_WAITING; i++) {
      assertFalse(fence.await().isDone());
    }

    assertTrue(fence.await().isCompletedExceptionally());
  }

  @Test
  void shouldFailEveryReadWhoseQuorumCheckCannotStart() {
    var starting =
        new ReadBarrier(
            () -> false,
            round -> {
              throw new IllegalStateException("not open");
            });

    assertTrue(starting.await().isCompletedExceptionally());
    assertTrue(starting.await().isCompletedExceptionally());
  }
}
