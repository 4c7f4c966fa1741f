package io.holdfast.net.remote;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.Headers;
import io.holdfast.kv.KeyRange;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.ListingDigest;
import io.holdfast.kv.OverloadedException;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.WatchOptions;
import io.holdfast.kv.WriteOptions;
import io.holdfast.net.remote.internal.ConnectedStore;
import io.holdfast.net.remote.internal.connection.ReconnectingTransport;
import io.holdfast.net.remote.internal.connection.Transport;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What a client sends and receives for long queues and bursts. */
@Tag("G35")
@Tag("extended")
class RemoteLoadTest {
  private static final List<KeyRange> RANGES =
      List.of(KeyRange.oldest("q.", 1), KeyRange.newest("q.", 1).before(50));

  private final RemoteFixture server = new RemoteFixture();
  private final AtomicInteger requests = new AtomicInteger();
  private final AtomicLong replyBytes = new AtomicLong();
  private final CompletableFuture<String> publishesPass = new CompletableFuture<>();
  private final KeyValueStore store;
  private final Bucket local;
  private final Bucket remote;

  RemoteLoadTest() throws InterruptedException {
    var options =
        RemoteOptions.to(server.url())
            .requestTimeout(Duration.ofSeconds(60))
            .attemptTimeout(Duration.ofSeconds(60))
            .maxInFlight(200)
            .build();
    store =
        ConnectedStore.over(
            new ObservedLink(ReconnectingTransport.connect(RemoteOptions.settingsOf(options))),
            options);
    local = server.local().createBucket(BucketConfig.of("b"));
    remote = store.bucket("b");
  }

  @AfterEach
  void close() {
    store.close();
    server.close();
  }

  @Test
  void shouldTransferConstantBytesPerRangeReadAsAQueueGrows() throws Exception {
    long few = readRanges(100);
    long many = readRanges(10_000);

    assertTrue(many < 1.1 * few, few + " bytes grew to " + many);
    assertEquals(1, requests.get());
  }

  @Test
  void shouldRenewAndReadALeaseDuringABurstOfWrites() throws Exception {
    var lease =
        WriteOptions.DEFAULT.ttl(Duration.ofHours(1)).headers(Headers.of("Lease-Renewal", "1"));
    long revision = remote.create("lease.1", Bytes.EMPTY, lease);
    var value = Bytes.wrap(new byte[64 << 10]);
    requests.set(0);

    var burst =
        Stream.generate(() -> remote.putAsync("large", value).toCompletableFuture())
            .limit(200)
            .toList();

    assertEquals(64, requests.get(), "4 MiB were sent");
    assertThrows(OverloadedException.class, () -> remote.get("lease.1"));
    long renewed = remote.direct().update("lease.1", Bytes.EMPTY, revision, lease);
    assertEquals(renewed, remote.direct().get("lease.1").orElseThrow().revision());
    publishesPass.complete("pass");
    assertEquals(200, burst.stream().map(CompletableFuture::join).distinct().count());
  }

  @Test
  void shouldAnswerLargeReadsThatTogetherExceedTheBacklogLimit() throws Exception {
    local.put("large", Bytes.wrap(new byte[512 << 10]));

    var reads =
        Stream.generate(() ->
                remote
                    .getAsync("large")
                    .thenApply(entry -> entry.orElseThrow().value().length())
                    .toCompletableFuture())
            .limit(150)
            .toList();

    reads.forEach(read -> assertEquals(512 << 10, read.join()));
  }

  @Test
  void shouldStreamALargeBucketOutsideTheEventLoops() throws Exception {
    readRanges(12_000);
    var seen = new CountDownLatch(12_001);

    var watch = remote.watch(WatchOptions.all(), entry -> seen.countDown());
    assertEquals(12_000, remote.keys().items().size());
    local.put("later", "value");

    assertTrue(seen.await(60, TimeUnit.SECONDS));
    assertTrue(
        Thread.getAllStackTraces().keySet().stream()
            .map(Thread::getName)
            .anyMatch("holdfast-net-listings"::equals));
    watch.close();
  }

  @Test
  void shouldFetchAListingsDigestWithoutTransferringItsEntries() throws Exception {
    for (int i = 0; i < 100; i++) {
      local.put("q." + i, "v".repeat(1000));
    }
    local.put("other", "v");
    ListingDigest expected = ListingDigest.of(local.entries("q.>"));

    replyBytes.set(0);
    assertEquals(expected, Waiting.on(remote.digestAsync("q.>")));
    assertTrue(replyBytes.get() < 100, replyBytes + " bytes");

    local.put("q.7", "changed");
    assertNotEquals(expected.hash(), Waiting.on(remote.digestAsync("q.>")).hash());
  }

  /** Grows the queue to {@code length}, checks a range read and returns its size. */
  private long readRanges(int length) throws InterruptedException {
    for (long i = local.status().lastRevision(); i < length; i++) {
      local.put("q." + i, "ticket");
    }
    requests.set(0);
    replyBytes.set(0);
    assertEquals(
        List.of("q.0 of " + length, "q.48 of " + length),
        remote.ranges(RANGES).items().stream()
            .map(range -> range.first().orElseThrow().key() + " of " + range.count())
            .toList());
    return replyBytes.get();
  }

  private final class ObservedLink extends ForwardingTransport {
    ObservedLink(Transport real) {
      super(real);
    }

    @Override
    public CompletionStage<Incoming> request(Outgoing message) {
      requests.incrementAndGet();
      if (message.subject().startsWith("$KV.")) {
        return publishesPass.thenCompose(pass -> super.request(message));
      }
      return super.request(message)
          .thenApply(reply -> {
            replyBytes.addAndGet(reply.payload().length());
            return reply;
          });
    }
  }
}
