package io.holdfast.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.config.ConfigView;
import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.Entry;
import io.holdfast.kv.Headers;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.LimitExceededException;
import io.holdfast.kv.Listing;
import io.holdfast.kv.Operation;
import io.holdfast.kv.Transaction;
import io.holdfast.kv.Ttl;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.internal.Compaction;
import io.holdfast.net.remote.RemoteOptions;
import io.holdfast.net.remote.RemoteStore;
import io.holdfast.node.HoldfastNode;
import io.holdfast.simulation.support.FaultProxy;
import io.holdfast.simulation.support.NatsServerProcess;
import io.holdfast.testkit.Eventually;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@link Bucket#compact} on each kind of store. */
@Timeout(60)
@Tag("extended")
class CompactionTest {
  private static final Duration WAIT = Duration.ofSeconds(30);

  private final List<AutoCloseable> opened = new ArrayList<>();
  private KeyValueStore store;
  private String url;

  @AfterEach
  void close() throws Exception {
    for (int i = opened.size() - 1; i >= 0; i--) {
      opened.get(i).close();
    }
  }

  private <T extends AutoCloseable> T closing(T resource) {
    opened.add(resource);
    return resource;
  }

  private KeyValueStore connect(String to) throws InterruptedException {
    return closing(RemoteStore.connect(RemoteOptions.to(to).build()));
  }

  private Bucket create(int history) throws InterruptedException {
    return store.createBucket(BucketConfig.builder("b").history(history).build());
  }

  private interface Step {
    void run() throws Exception;
  }

  /** Runs {@code step} after the markers were read, and before the first is removed. */
  private static long compactAround(Bucket bucket, Step step) throws InterruptedException {
    var done = new AtomicBoolean();
    return Waiting.on(
        bucket.compactAsync(
            Duration.ZERO,
            removed -> {
              try {
                if (!done.getAndSet(true)) {
                  step.run();
                }
              } catch (Exception e) {
                throw new AssertionError(e);
              }
            }));
  }

  /** Recreates the bucket after the compaction's own check, as a delayed purge would find it. */
  private void assertLatePurgeFailsTheCompaction() throws Exception {
    Bucket bucket = create(1);
    bucket.delete("a");
    Eventually.pass(Duration.ofMillis(2));
    var real = (Compaction.Store) bucket;
    var late =
        new Compaction.Store() {
          @Override
          public CompletionStage<Listing<Entry>> markers(long from, long to) {
            return real.markers(from, to);
          }

          @Override
          public CompletionStage<Long> purgeBelow(String key, long revision, long incarnation) {
            return store
                .deleteBucketAsync("b")
                .thenCompose(deleted -> store.createBucketAsync(BucketConfig.of("b")))
                .thenCompose(created -> created.putAsync("a", Bytes.utf8("new")))
                .thenCompose(written -> real.purgeBelow(key, revision, incarnation));
          }
        };

    var run =
        new Compaction(bucket, late, Runnable::run, removed -> {})
            .start(Duration.ZERO, Instant.EPOCH);

    assertThrows(UnavailableException.class, () -> Waiting.on(run));
  }

  abstract class AnyStore {
    @Test
    void shouldRemoveOnlyDeletedKeysAndKeepRevisionsGrowing() throws Exception {
      Bucket bucket = create(5);
      bucket.put("again", "1");
      bucket.delete("again");
      bucket.put("again", "2");
      bucket.put("deleted", "1");
      bucket.delete("deleted");
      long last = bucket.purge("purged");

      assertEquals(0, bucket.compact());
      assertEquals(2, bucket.compact(Duration.ZERO));

      assertEquals(1, bucket.status().keys());
      assertEquals(3, bucket.history("again").items().size());
      assertEquals(last + 1, bucket.create("deleted", Bytes.EMPTY));
      assertThrows(InvalidArgumentException.class, () -> bucket.compact(Duration.ofSeconds(-1)));
    }

    @Test
    void shouldKeepAValueWrittenAfterItsMarkerWasRead() throws Exception {
      Bucket bucket = create(1);
      bucket.delete("a");
      bucket.delete("b");

      assertEquals(1, compactAround(bucket, () -> bucket.put("a", "new")));

      assertEquals(List.of("a"), bucket.keys().items());
    }

    @Test
    void shouldNotPurgeARecreatedBucket() throws Exception {
      Bucket bucket = create(1);
      bucket.delete("a");
      Eventually.pass(Duration.ofMillis(2)); // NATS tells buckets apart by their creation time.

      assertThrows(
          UnavailableException.class,
          () ->
              compactAround(
                  bucket,
                  () -> {
                    store.deleteBucket("b");
                    create(1).put("a", "new");
                  }));

      assertEquals(List.of("a"), bucket.keys().items());
    }

    @Test
    void shouldKeepRecentMarkersInABucketOfLocks() throws Exception {
      Bucket locks = store.createBucket(BucketConfig.of("locks"));
      locks.delete("queue.a");

      assertEquals(0, locks.compact(Duration.ZERO));
    }
  }

  abstract class OverTheNetwork extends AnyStore {
    @Test
    void shouldDropTheKeyFromAViewThatMissedTheDeleteAndTheCompaction() throws Exception {
      Bucket bucket = create(5);
      bucket.put("gone", "1");
      bucket.put("kept", "1");
      var proxy = closing(new FaultProxy(URI.create(url).getPort()));
      var view =
          closing(
              ConfigView.on(
                  connect(proxy.url()), "b", options -> options.checkInterval(checkInterval())));
      view.ready(WAIT);
      assertEquals(Set.of("gone", "kept"), view.keys());

      proxy.partition();
      bucket.delete("gone");
      assertEquals(1, bucket.compact(Duration.ZERO));
      proxy.heal();

      Eventually.until(WAIT, "the key is dropped", () -> view.keys().equals(Set.of("kept")));
    }

    abstract Duration checkInterval();

    @Test
    void shouldAdaptToTheClientsLimitOnRequests() throws Exception {
      Bucket bucket = create(1);
      for (int i = 0; i < 40; i++) {
        bucket.delete("k" + i);
      }
      var limited = closing(RemoteStore.connect(RemoteOptions.to(url).maxInFlight(4).build()));

      assertEquals(40, limited.bucket("b").compact(Duration.ZERO));
    }
  }

  @Nested
  class Embedded extends AnyStore {
    @BeforeEach
    void start() {
      store = closing(HoldfastNode.builder().memory().quota(64 << 10).start()).store();
    }

    @Test
    void shouldMakeRoomInAFullStore() throws Exception {
      Bucket bucket = create(1);
      var full =
          assertThrows(
              LimitExceededException.class,
              () -> {
                for (int i = 0; i < 1000; i++) {
                  bucket.put("k" + i, "v");
                  bucket.delete("k" + i);
                }
              });
      assertTrue(full.getMessage().contains("kv compact"), full.getMessage());

      bucket.compact(Duration.ZERO);

      assertEquals(0, bucket.status().entries());
      bucket.put("large", "v".repeat(10_000));
    }

    @Test
    void shouldKeepAMarkerThatExpiresSoon() throws Exception {
      Bucket bucket = create(1);
      var seal = new Operation.Delete("a", Headers.NONE, Ttl.of(Duration.ofSeconds(30)));
      bucket.commit(new Transaction(List.of(), List.of(seal)));

      assertEquals(0, bucket.compact(Duration.ZERO));
    }

    @Test
    void shouldRejectAPurgeThatReachesARecreatedBucket() throws Exception {
      assertLatePurgeFailsTheCompaction();
      assertEquals(List.of("a"), store.bucket("b").keys().items());
    }

    @Test
    void shouldStopWhenCancelled() throws Exception {
      Bucket bucket = create(1);
      bucket.delete("a");
      var cancelled = new CompletableFuture<Void>();

      bucket
          .compactAsync(Duration.ZERO, removed -> cancelled.join())
          .toCompletableFuture()
          .cancel(false);
      cancelled.complete(null);

      Eventually.pass(Duration.ofMillis(100));
      assertEquals(1, bucket.status().entries());
    }
  }

  @Nested
  class OnHoldfast extends OverTheNetwork {
    private HoldfastNode node;

    @BeforeEach
    void start() throws InterruptedException {
      node = closing(HoldfastNode.builder().memory().listen(0).start());
      url = node.url().orElseThrow();
      store = connect(url);
    }

    /** The reconnect alone must be enough. */
    @Override
    Duration checkInterval() {
      return Duration.ofHours(1);
    }

    @Test
    void shouldRejectAPurgeThatReachesARecreatedBucket() throws Exception {
      assertLatePurgeFailsTheCompaction();
      assertEquals(List.of("a"), store.bucket("b").keys().items());
    }

    @Test
    void shouldRemoveSeveralPagesOfMarkers() throws Exception {
      create(1).put("kept", "v");
      Bucket local = node.store().bucket("b");
      for (Bucket bucket : List.of(local, store.bucket("b"))) {
        for (int i = 0; i <= Compaction.PAGE; i++) {
          local.delete("k" + i);
        }

        assertEquals(Compaction.PAGE + 1, bucket.compact(Duration.ZERO));
        assertEquals(1, bucket.status().entries());
      }
    }
  }

  @Nested
  class OnNats extends OverTheNetwork {
    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
      url = closing(NatsServerProcess.startOrSkip(directory)).url();
      store = connect(url);
    }

    @Override
    Duration checkInterval() {
      return Duration.ofMillis(200);
    }

    @Test
    void shouldReportAPurgeThatReachedARecreatedBucket() throws Exception {
      assertLatePurgeFailsTheCompaction();
    }

    @Test
    void shouldNotPurgeByAMarkerWhoseSubjectIsAWildcard() throws Exception {
      Bucket bucket = create(1);
      bucket.put("kept", "v");
      String headers = "NATS/1.0\r\nKV-Operation: DEL\r\n\r\n";
      try (var socket = new Socket(URI.create(url).getHost(), URI.create(url).getPort())) {
        socket
            .getOutputStream()
            .write(
                "CONNECT {\"headers\":true,\"pedantic\":false}\r\nHPUB $KV.b.* %d %d\r\n%s\r\n"
                    .formatted(headers.length(), headers.length(), headers)
                    .getBytes(StandardCharsets.UTF_8));
        Eventually.until(WAIT, "the marker is stored", () -> bucket.status().entries() == 2);
      }

      assertEquals(0, bucket.compact(Duration.ZERO));

      assertFalse(bucket.get("kept").isEmpty());
    }
  }
}
