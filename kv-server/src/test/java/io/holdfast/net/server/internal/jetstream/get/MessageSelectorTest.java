package io.holdfast.net.server.internal.jetstream.get;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.Entry;
import io.holdfast.kv.Headers;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.internal.engine.store.LocalStore;
import io.holdfast.kv.internal.engine.store.MemoryStore;
import io.holdfast.kv.internal.engine.table.BucketView;
import io.holdfast.net.server.internal.connection.Reply;
import io.holdfast.net.server.internal.jetstream.wire.StreamName;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class MessageSelectorTest {
  private static final StreamName STREAM = new StreamName("b");

  private final LocalStore store = MemoryStore.open();
  private final Queue<Runnable> scans = new ArrayDeque<>();
  private boolean disconnected;
  private final Reply reply =
      new Reply() {
        @Override
        public String subject() {
          return "inbox";
        }

        @Override
        public void send(Headers headers, Bytes payload) {}

        @Override
        public void noResponders() {}

        @Override
        public boolean isAbandoned() {
          return disconnected;
        }
      };

  @BeforeEach
  void fill() throws InterruptedException {
    Bucket bucket = store.createBucket(BucketConfig.of("b"));
    for (int i = 0; i < BucketView.SHORT_SCAN + 10; i++) {
      bucket.put("g" + i / 10 + ".k" + i % 10, "v");
    }
  }

  @AfterEach
  void close() {
    store.close();
  }

  @Test
  void shouldFindTheLastEntryUnderAPrefixWithoutAScan() {
    assertEquals("g7.k9", last("g7.>").getNow(Optional.empty()).orElseThrow().key());
    assertEquals(0, scans.size());
  }

  @Test
  void shouldScanTheBucketOnAnotherThread() {
    var found = last("*.k1");
    assertFalse(found.isDone());

    scans.remove().run();

    assertEquals("g1000.k1", found.join().orElseThrow().key());
  }

  @Test
  void shouldNotScanForARequesterThatHasDisconnected() {
    var found = last("*.k1");
    disconnected = true;

    scans.remove().run();

    assertInstanceOf(
        UnavailableException.class,
        assertThrows(CompletionException.class, found::join).getCause());
  }

  private CompletableFuture<Optional<Entry>> last(String filter) {
    return new MessageSelector(0, STREAM.prefix() + filter, "", "")
        .find(STREAM, Objects.requireNonNull(store.view().bucket("b")), reply, scans::add);
  }
}
