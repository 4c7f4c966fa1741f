package io.holdfast.kv.internal;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.Headers;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.Operation;
import io.holdfast.kv.OverloadedException;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.WriteOptions;
import io.holdfast.kv.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("G51")
@Timeout(30)
class WriteTurnsTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private final List<String> sent = new ArrayList<>();
  private final CompletableFuture<String> edit = new CompletableFuture<>();
  private long nanos;
  private final WriteTurns turns =
      new WriteTurns(
          new Clock() {
            @Override
            public long nanos() {
              return nanos;
            }

            @Override
            public Instant wallTime() {
              return Instant.EPOCH;
            }
          },
          TIMEOUT);

  @Test
  void shouldHoldBackAllWritesButThoseOfLocks() {
    var _ = turns.edit(() -> edit);
    write("a");
    write(
        WriteOptions.DEFAULT
            .headers(Headers.of(LockLayout.OWNER, "me"))
            .put("lock.l", Bytes.EMPTY));
    write("b");
    assertEquals(List.of("lock.l"), sent);

    edit.complete("");

    assertEquals(List.of("lock.l", "a", "b"), sent);
  }

  @Test
  void shouldLetTheCallerOfAnEditWaitForItsNextWrite() {
    var next = turns.edit(() -> edit).thenApply(done -> write("a").toCompletableFuture().isDone());

    edit.complete("");

    assertEquals(true, next.toCompletableFuture().getNow(false));
  }

  @Test
  void shouldKeepTheTurnOfACancelledEditAndPassThatOfAWriteThatThrows() {
    turns.edit(() -> edit).toCompletableFuture().cancel(false);
    CompletionStage<String> invalid =
        turns.edit(() -> {
          throw new InvalidArgumentException("invalid");
        });
    write("a");
    assertEquals(List.of(), sent);

    edit.complete("");

    assertThrows(InvalidArgumentException.class, () -> Waiting.on(invalid));
    assertEquals(List.of("a"), sent);
  }

  @Test
  void shouldFailOnlyOverdueWritesInAnOutage() {
    var _ = turns.edit(() -> edit);
    CompletionStage<String> overdue = write("a");
    nanos += TIMEOUT.toNanos();
    write("b");

    edit.completeExceptionally(new UnavailableException("no answer"));

    assertThrows(UnavailableException.class, () -> Waiting.on(overdue));
    assertEquals(List.of("b"), sent);
  }

  @Test
  void shouldDrainALongQueueAndRefuseALongerOne() throws InterruptedException {
    var _ = turns.edit(() -> edit);
    var queued =
        Stream.generate(() -> turns.edit(() -> completedFuture("done"))).limit(10_000).toList();
    assertThrows(OverloadedException.class, () -> Waiting.on(write("a")));
    nanos += 2 * TIMEOUT.toNanos();

    edit.complete("");

    assertEquals("done", Waiting.on(queued.get(9_999)));
    assertEquals("b", Waiting.on(write("b")));
  }

  private CompletionStage<String> write(String key) {
    return write(Operation.Put.of(key, Bytes.EMPTY));
  }

  private CompletionStage<String> write(Operation operation) {
    return turns.write(
        List.of(operation),
        () -> {
          sent.add(operation.key());
          return completedFuture(operation.key());
        });
  }
}
