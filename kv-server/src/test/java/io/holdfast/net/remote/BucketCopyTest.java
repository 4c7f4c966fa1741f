package io.holdfast.net.remote;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.AlreadyExistsException;
import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.Entry;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.Operation;
import io.holdfast.kv.Transaction;
import io.holdfast.kv.Ttl;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.WriteOptions;
import io.holdfast.kv.internal.engine.command.Command;
import io.holdfast.net.remote.internal.BucketCopy;
import io.holdfast.net.remote.internal.ConnectedStore;
import io.holdfast.net.remote.internal.connection.ReconnectingTransport;
import io.holdfast.net.remote.internal.connection.Transport.Incoming;
import io.holdfast.net.remote.internal.connection.Transport.Outgoing;
import io.holdfast.net.remote.internal.request.Call;
import io.holdfast.simulation.support.NatsServerProcess;
import io.holdfast.testkit.Eventually;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class BucketCopyTest {
  private static Bucket filled(KeyValueStore store) throws InterruptedException {
    Bucket bucket =
        store.createBucket(
            BucketConfig.builder("B").history(2).description("d").maxValueBytes(500).build());
    for (int i = 0; i < 4; i++) {
      bucket.put("a", "v" + i);
    }
    bucket.create("b", Bytes.utf8("v"));
    bucket.delete("b");
    bucket.purge("c");
    return bucket;
  }

  private static List<Object> history(Bucket bucket, boolean exact) throws InterruptedException {
    var all = new ArrayList<Object>();
    for (String key : List.of("a", "b", "c")) {
      for (Entry entry : bucket.history(key).items()) {
        all.add(
            List.of(
                key,
                entry.kind(),
                entry.value(),
                exact ? entry.revision() + "@" + entry.created() : ""));
      }
    }
    return all;
  }

  @Test
  void shouldPreserveRevisionsAndTimestampsDespiteLostMessages() throws Exception {
    try (var first = new RemoteFixture();
        var second = new RemoteFixture();
        var from = first.connect();
        var to = lossy(second)) {
      Bucket source = filled(from);
      source.put("removed", "v");
      first.local().submit(new Command.PurgeEntries("B", "removed", Long.MAX_VALUE, 0)).get();

      assertEquals(
          new BucketCopy.Result(5, 8, true, List.of(), List.of()),
          new BucketCopy(from, to).run(source, "B", done -> {}));

      assertEquals(history(source, true), history(to.bucket("B"), true));
      assertEquals(source.status().config(), to.bucket("B").status().config());
      assertEquals(9, to.bucket("B").put("next", "v"));
      assertThrows(
          AlreadyExistsException.class,
          () -> new BucketCopy(from, to).run(source, "B", done -> {}));
    }
  }

  @Test
  void shouldKeepTtlsThatAreNotWholeSeconds() throws Exception {
    try (var fixture = new RemoteFixture();
        var store = fixture.connect()) {
      Ttl ttl = Ttl.of(Duration.ofMillis(600_900));
      Bucket source = store.createBucket(BucketConfig.of("B"));
      source.commit(
          Transaction.always().then(Operation.Put.of("k", Bytes.EMPTY).withTtl(ttl)).build());

      new BucketCopy(store, store).run(source, "C", done -> {});
      new BucketCopy(store, store).run(store.bucket("C"), "D", done -> {});

      Entry copied = fixture.local().bucket("D").get("k").orElseThrow();
      assertEquals(ttl, copied.ttl());
      assertEquals("10m1s", copied.headers().first("Nats-TTL").orElseThrow());
    }
  }

  @Test
  void shouldReportAGapIfTheSourceIsWrittenDuringTheCopy() throws Exception {
    try (var fixture = new RemoteFixture();
        var store = fixture.connect()) {
      Bucket source = filled(store);
      Bucket writer = fixture.local().bucket(source.name());

      var result =
          new BucketCopy(store, store)
              .run(
                  source,
                  "C",
                  done -> {
                    if (done == 1) {
                      writer
                          .putAsync("late", Bytes.utf8("x"), WriteOptions.DEFAULT)
                          .toCompletableFuture()
                          .join();
                    }
                  });

      assertEquals(List.of("the source changed during the copy: stop its writers"), result.gaps());
    }
  }

  @Test
  void shouldReportNoGapForEntriesThatExpireDuringTheCopy() throws Exception {
    try (var fixture = new RemoteFixture();
        var store = fixture.connect()) {
      Bucket source =
          store.createBucket(
              BucketConfig.builder("B")
                  .ttl(Duration.ofSeconds(1))
                  .limitMarkerTtl(Duration.ofHours(1))
                  .build());
      long written = source.put("brief", "x");

      var result =
          new BucketCopy(store, store)
              .run(
                  source,
                  "C",
                  done ->
                      assertDoesNotThrow(() ->
                          Eventually.until(
                              Duration.ofSeconds(20),
                              "the expiry",
                              () -> source.status().lastRevision() > written)));

      assertEquals(List.of(), result.gaps());
    }
  }

  @Test
  void shouldReportAGapIfTheTargetDropsEntries() throws Exception {
    try (var fixture = new RemoteFixture();
        var store = fixture.connect()) {
      store.createBucket(BucketConfig.builder("C").history(1).build());

      var result = new BucketCopy(store, store).run(filled(store), "C", done -> {});

      assertTrue(result.gaps().toString().contains("only 3 of the 5"), result.toString());
    }
  }

  @Test
  @Tag("extended")
  void shouldWarnWhenTheSourcesHistoryLimitExceedsTheMaximum(@TempDir Path folder)
      throws Exception {
    try (var server = NatsServerProcess.startOrSkip(folder);
        var nats = RemoteStore.connect(RemoteOptions.to(server.url()).build());
        var fixture = new RemoteFixture();
        var holdfast = fixture.connect()) {
      var create =
          new Outgoing(
              "$JS.API.STREAM.CREATE.KV_B",
              Bytes.utf8("{\"name\":\"KV_B\",\"subjects\":[\"$KV.B.>\"]}"));
      Waiting.on(((ConnectedStore) nats).requester().send(Call.read("create a stream", create)));
      Bucket source = nats.bucket("B");
      for (int i = 0; i < 3; i++) {
        source.put("a", "v" + i);
      }

      var result = new BucketCopy(nats, holdfast).run(source, "B", done -> {});

      assertEquals(3, holdfast.bucket("B").history("a").items().size());
      assertEquals(
          List.of("the source's history exceeds the maximum, 64 entries per key"),
          result.warnings());
    }
  }

  private static KeyValueStore lossy(RemoteFixture server) throws InterruptedException {
    var options = RemoteFixture.optionsFor(server.url()).build();
    var writes = new AtomicInteger();
    return ConnectedStore.over(
        new ForwardingTransport(ReconnectingTransport.connect(RemoteOptions.settingsOf(options))) {
          @Override
          public CompletionStage<Incoming> request(Outgoing message) {
            CompletionStage<Incoming> lost =
                CompletableFuture.failedFuture(new IOException("lost"));
            return switch (message.subject().startsWith("$KV.") ? writes.incrementAndGet() : 0) {
              case 2 -> super.request(message).thenCompose(reply -> lost);
              case 3 -> lost;
              default -> super.request(message);
            };
          }
        },
        options);
  }

  @Test
  @Tag("extended")
  void shouldCopyFromNatsAndBack(@TempDir Path folder) throws Exception {
    try (var server = NatsServerProcess.startOrSkip(folder);
        var nats = RemoteStore.connect(RemoteOptions.to(server.url()).build());
        var fixture = new RemoteFixture();
        var holdfast = fixture.connect()) {
      Bucket source = filled(nats);

      new BucketCopy(nats, holdfast).run(source, "B", done -> {});
      var back = new BucketCopy(holdfast, nats).run(holdfast.bucket("B"), "C", done -> {});

      assertEquals(history(source, true), history(holdfast.bucket("B"), true));
      assertEquals(history(source, false), history(nats.bucket("C"), false));
      assertEquals(new BucketCopy.Result(5, 5, false, List.of(), List.of()), back);
    }
  }
}
