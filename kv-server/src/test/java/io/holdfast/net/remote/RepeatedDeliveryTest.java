package io.holdfast.net.remote;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Entry;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.WatchListener;
import io.holdfast.kv.WatchOptions;
import io.holdfast.kv.internal.engine.store.LocalStore;
import io.holdfast.kv.internal.engine.store.MemoryStore;
import io.holdfast.net.remote.internal.ConnectedStore;
import io.holdfast.net.remote.internal.connection.ReconnectingTransport;
import io.holdfast.net.remote.internal.connection.Transport.Incoming;
import io.holdfast.net.server.ServerOptions;
import io.holdfast.net.server.internal.NatsServer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** nats-server 2.9.10 repeats an entry in place of one that is removed during a listing. */
@Timeout(30)
class RepeatedDeliveryTest {
  private final LocalStore local = MemoryStore.open();
  private NatsServer server;
  private KeyValueStore client;

  @AfterEach
  void close() {
    client.close();
    server.close();
    local.close();
  }

  @Test
  void shouldListTheKeyThatFollowsARepeat() throws Exception {
    Bucket bucket =
        open(false, (a, b) -> List.of(numbered(a, 1, 1), numbered(a, 2, 0), numbered(b, 3, 0)));

    assertEquals(List.of("k.a", "k.b"), bucket.keys("k.*").items());
  }

  @Test
  void shouldNotWaitForAHeartbeatWhenNothingFollowsARepeat() throws Exception {
    Bucket bucket = open(true, (a, b) -> List.of(numbered(b, 1, 1), numbered(b, 2, 0)));
    var keys = new ArrayList<String>();
    var caughtUp = new CompletableFuture<Long>();
    var listener =
        new WatchListener() {
          @Override
          public void onEntry(Entry entry) {
            keys.add(entry.key());
          }

          @Override
          public void onCaughtUp(long revision) {
            caughtUp.complete(revision);
          }
        };

    try (var watch =
        bucket.watch(
            new WatchOptions(List.of("k.*"), WatchOptions.Start.LATEST, true, true), listener)) {
      assertEquals(3, caughtUp.get());
      assertEquals(3, watch.revision());
      assertEquals(List.of("k.b"), keys);
    }
  }

  /**
   * Opens a bucket whose two deliveries pass through {@code rewrite}. The server's consumer info is
   * only true if their number stays the same.
   */
  private Bucket open(boolean answerInfo, BiFunction<Incoming, Incoming, List<Incoming>> rewrite)
      throws InterruptedException {
    Bucket bucket = local.createBucket(BucketConfig.of("B"));
    for (String key : List.of("k.a", "k.b", "other")) {
      bucket.put(key, "value");
    }
    server = NatsServer.start(ServerOptions.builder().port(0).build(), local);
    var options =
        RemoteOptions.to("nats://127.0.0.1:" + server.address().getPort())
            .watchHeartbeat(Duration.ofMinutes(1))
            .build();
    var transport =
        new ForwardingTransport(ReconnectingTransport.connect(RemoteOptions.settingsOf(options))) {
          @Override
          public CompletionStage<Incoming> request(Outgoing message) {
            return answerInfo || !message.subject().contains(".CONSUMER.INFO.")
                ? super.request(message)
                : new CompletableFuture<>();
          }

          @Override
          public Subscription subscribe(String to, Consumer<Incoming> receiver) {
            var sent = new ArrayList<Incoming>();
            return super.subscribe(
                to,
                message -> {
                  sent.add(message);
                  if (sent.size() == 2) {
                    rewrite.apply(sent.get(0), message).forEach(receiver);
                  }
                });
          }
        };
    client = ConnectedStore.over(transport, options);
    return client.bucket("B");
  }

  private static Incoming numbered(Incoming message, int sequence, int pending) {
    String reply =
        message
            .replyTo()
            .replaceFirst("\\.\\d+\\.(\\d+)\\.\\d+$", "." + sequence + ".$1." + pending);
    return new Incoming(
        message.subject(),
        reply,
        message.status(),
        message.statusText(),
        message.headers(),
        message.payload());
  }
}
