package io.holdfast.net.server.internal.connection;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.OverloadedException;
import io.holdfast.testkit.simulation.VirtualScheduler;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("G35")
class BulkBudgetTest {
  private final VirtualScheduler time = new VirtualScheduler(1);
  private final BulkBudget budget = new BulkBudget(time.clock());
  private final ArrayDeque<Runnable> unread = new ArrayDeque<>();

  private CompletableFuture<String> list(Object connection) {
    return budget
        .reply(
            connection, 512 << 10, unread::add, () -> CompletableFuture.completedFuture("listing"))
        .toCompletableFuture();
  }

  private static void assertOverloaded(CompletableFuture<?> reply) {
    assertTrue(reply.isDone());
    assertInstanceOf(
        OverloadedException.class, assertThrows(CompletionException.class, reply::join).getCause());
  }

  @Test
  void shouldRejectOnlyTheConnectionWithTooManyPendingListings() {
    var greedy = Stream.generate(() -> list("greedy")).limit(1_026).toList();

    assertEquals(2, unread.size());
    assertOverloaded(list("greedy"));
    assertEquals("listing", list("other").getNow("waiting"));

    unread.remove().run();
    assertEquals("listing", greedy.get(2).getNow("waiting"));
    time.advance(Duration.ofSeconds(2));
    unread.remove().run();
    greedy.subList(3, greedy.size()).forEach(BulkBudgetTest::assertOverloaded);
    assertEquals("listing", list("greedy").getNow("waiting"));
  }

  @Test
  void shouldBoundUnreadRepliesAcrossConnections() {
    var replies = IntStream.range(0, 200).mapToObj(this::list).toList();
    assertEquals(128, unread.size());
    var scan = budget.scan("healthy", () -> CompletableFuture.completedFuture("few keys"));
    assertEquals("few keys", scan.toCompletableFuture().getNow("waiting"));

    while (!unread.isEmpty()) {
      unread.remove().run();
    }

    replies.forEach(reply -> assertEquals("listing", reply.getNow("waiting")));
  }
}
