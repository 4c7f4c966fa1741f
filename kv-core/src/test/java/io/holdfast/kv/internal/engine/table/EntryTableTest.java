package io.holdfast.kv.internal.engine.table;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.BucketId;
import io.holdfast.kv.Entry;
import io.holdfast.kv.StoreClosedException;
import io.holdfast.kv.WatchOptions;
import io.holdfast.kv.WatchOptions.Start;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class EntryTableTest {
  private static final BucketConfig CONFIG = BucketConfig.of("bucket");

  private final EntryTable table = new EntryTable(new BucketId("bucket", 1), CONFIG, Instant.EPOCH);

  /** A change that is never completed must not block readers forever. */
  @Test
  void shouldFailWaitingReadersWhenTheWriterFails() throws Exception {
    table.insert(Stored.entry("key", 1));
    List<CompletableFuture<?>> waiting =
        List.of(
            waiting(() -> table.latest("key")),
            waiting(() -> table.history("key")),
            waiting(() -> table.next(1, ">")));
    waiting.forEach(
        each -> assertThrows(TimeoutException.class, () -> each.get(1, TimeUnit.MILLISECONDS)));

    var cause = new IllegalStateException("broken on purpose");
    table.fail(cause);

    for (var each : waiting) {
      var failed = assertThrows(ExecutionException.class, () -> each.get(10, TimeUnit.SECONDS));
      var why = assertInstanceOf(StoreClosedException.class, failed.getCause());
      assertEquals(cause, why.getCause());
    }
  }

  /**
   * Half of a transaction has replaced one key, so no state is consistent without the other half.
   */
  @Test
  void shouldReportPendingEntriesWhileATransactionIsBeingWritten() {
    table.insert(Stored.entry("a", 1));
    table.insert(Stored.entry("b", 2));
    table.publish(CONFIG, 2);
    try (Cursor cursor = table.open(WatchOptions.all(), () -> {})) {
      table.append(Objects.requireNonNull(table.trace("a")), Stored.entry("a", 3), 1);

      var half = assertInstanceOf(Cursor.Batch.Entries.class, cursor.read(10, Long.MAX_VALUE));

      assertEquals(List.of(2L), half.entries().stream().map(Entry::revision).toList());
      assertEquals(1, half.pending());

      table.append(Objects.requireNonNull(table.trace("b")), Stored.entry("b", 4), 1);
      table.publish(CONFIG, 4);
      table.signal();
      var rest = assertInstanceOf(Cursor.Batch.Entries.class, cursor.read(10, Long.MAX_VALUE));

      assertEquals(List.of(3L, 4L), rest.entries().stream().map(Entry::revision).toList());
      assertEquals(0, rest.pending());
    }
  }

  /** This also holds for a reader that does not see the replacing entry. */
  @Test
  void shouldCountAnUnfinishedDeleteAsPendingWhenMarkersAreOmitted() {
    table.insert(Stored.entry("a", 1));
    table.insert(Stored.entry("b", 2));
    table.publish(CONFIG, 2);
    var live = new WatchOptions(List.of(">"), Start.LATEST, false, true);
    try (Cursor cursor = table.open(live, () -> {})) {
      table.append(Objects.requireNonNull(table.trace("a")), Stored.marker("a", 3), 1);

      var half = assertInstanceOf(Cursor.Batch.Entries.class, cursor.read(10, Long.MAX_VALUE));

      assertEquals(List.of(2L), half.entries().stream().map(Entry::revision).toList());
      assertEquals(1, half.pending());
    }
  }

  /** Even before the first read, the remaining entries must not pass for a complete state. */
  @Test
  void shouldCountUnpublishedEntriesAsPending() {
    table.insert(Stored.entry("a", 1));
    table.publish(CONFIG, 1);
    try (Cursor cursor = table.open(WatchOptions.all(), () -> {})) {
      table.append(Objects.requireNonNull(table.trace("a")), Stored.entry("a", 2), 1);

      assertEquals(1, cursor.pending());
    }
  }

  private static CompletableFuture<Object> waiting(Supplier<Object> read) {
    var answer = new CompletableFuture<Object>();
    var reader =
        new Thread(() -> {
          try {
            answer.complete(read.get());
          } catch (RuntimeException e) {
            answer.completeExceptionally(e);
          }
        });
    reader.setDaemon(true);
    reader.start();
    return answer;
  }
}
