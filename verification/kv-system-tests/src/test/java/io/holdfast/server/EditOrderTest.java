package io.holdfast.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.config.Audience;
import io.holdfast.config.ConfigWriter;
import io.holdfast.config.Rollout;
import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.internal.engine.store.MemoryStore;
import io.holdfast.net.remote.RemoteOptions;
import io.holdfast.net.remote.RemoteStore;
import io.holdfast.net.server.ServerOptions;
import io.holdfast.net.server.internal.NatsServer;
import io.holdfast.net.server.internal.extension.ExtensionService;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ForkJoinPool;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** An edit of settings reads before it writes, and still keeps its place in the write order. */
@Tag("G51")
@Timeout(60)
class EditOrderTest {
  @Test
  void shouldKeepTheOrderInAnEmbeddedStore() throws Exception {
    try (var store = MemoryStore.open()) {
      check(store);
    }
  }

  @Test
  void shouldKeepTheOrderThroughAServer() throws Exception {
    var options = ServerOptions.builder().port(0).build();
    try (var store = MemoryStore.open();
        var server =
            NatsServer.start(
                options,
                store,
                new ExtensionService(store, ForkJoinPool.commonPool(), options.maxPayload()));
        var client =
            RemoteStore.connect(
                RemoteOptions.to("nats://127.0.0.1:" + server.address().getPort()).build())) {
      check(client);
    }
  }

  private static void check(KeyValueStore client) throws InterruptedException {
    Bucket bucket = client.createBucket(BucketConfig.builder("settings").history(5).build());
    var writer = ConfigWriter.on(client.bucket("settings"));
    var writes = new ArrayList<CompletionStage<Long>>();
    for (int i = 0; i < 10; i++) {
      writes.add(writer.edit().put("limit", "edited").commitAsync());
      // An edit that fails does not stop the later writes.
      var _ = writer.edit().put("limit", "refused").onlyAt(0).commitAsync();
      writes.add(bucket.deleteAsync("limit"));
      writes.add(writer.edit().put("limit", "edited again").commitAsync());
      long last = i % 2 == 0 ? bucket.put("limit", "" + i) : writer.edit().put("limit", i).commit();
      assertEquals(4L * (i + 1), last);
      assertEquals("" + i, bucket.get("limit").orElseThrow().value().utf8());
    }
    var staged = Rollout.on(bucket).stageAsync(writer.edit().put("limit", 1), Audience.percent(5));
    var promoted = Rollout.on(bucket).promoteAsync();
    var rolledBack = writer.rollBackAsync(40, "limit");
    var later = bucket.putAsync("limit", Bytes.EMPTY);

    for (int i = 0; i < writes.size(); i++) {
      assertEquals(i + i / 3 + 1, Waiting.on(writes.get(i)).intValue());
    }
    assertEquals(
        List.of(41L, 43L, 44L, 45L),
        List.of(
            Waiting.on(staged), Waiting.on(promoted), Waiting.on(rolledBack), Waiting.on(later)));
  }
}
