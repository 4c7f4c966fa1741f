package io.holdfast.net.remote;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.WatchOptions;
import io.holdfast.kv.internal.engine.store.LocalStore;
import io.holdfast.kv.internal.engine.store.MemoryStore;
import io.holdfast.net.remote.internal.ConnectedStore;
import io.holdfast.net.remote.internal.connection.ReconnectingTransport;
import io.holdfast.net.remote.internal.connection.Transport.Incoming;
import io.holdfast.net.server.ServerOptions;
import io.holdfast.net.server.internal.NatsServer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** In nats-server 2.9.10, a purge moves a new consumer past the entries that it should list. */
@Timeout(30)
class MovedConsumerTest {
  private static final List<String> KEYS = List.of("k.a", "k.b", "k.c");

  private final LocalStore local = MemoryStore.open();
  private final NatsServer server =
      NatsServer.start(ServerOptions.builder().port(0).build(), local);
  private final AtomicInteger consumers = new AtomicInteger();
  private Bucket stored;
  private KeyValueStore client;

  @AfterEach
  void close() {
    client.close();
    server.close();
    local.close();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2})
  void shouldListTheKeysThatTheServerDidNotCount(int counted) throws Exception {
    String moved =
        "{\"num_pending\":"
            + counted
            + ",\"delivered\":{\"consumer_seq\":0,\"stream_seq\":"
            + (KEYS.size() - counted)
            + "}}";

    assertEquals(KEYS, open(info -> Bytes.utf8(moved)).keys("k.*").items());
  }

  @Test
  void shouldNotWaitForAHeartbeatIfNoKeyMatches() throws Exception {
    assertEquals(List.of(), open(info -> info).keys("other.*").items());
    assertEquals(1, consumers.get());
  }

  @Test
  void shouldKeepTheConsumerIfTheFirstKeyFollowsTheCount() throws Exception {
    Bucket bucket =
        open(info -> {
          stored.putAsync("other.a", Bytes.utf8("value")).toCompletableFuture().join();
          return info;
        });

    var events = new RecordedWatch();
    var watch =
        bucket.watch(
            new WatchOptions(List.of("other.*"), WatchOptions.Start.LATEST, true, true), events);
    try (watch) {
      assertEquals(List.of("synced 3", "PUT other.a@4=value"), events.next(2));
    }
    assertEquals(1, consumers.get());
  }

  /** Rewrites the first consumer's info, and reports nothing pending in its deliveries. */
  private Bucket open(UnaryOperator<Bytes> rewrite) throws InterruptedException {
    stored = local.createBucket(BucketConfig.of("B"));
    for (String key : KEYS) {
      stored.put(key, "value");
    }
    var options =
        RemoteOptions.to("nats://127.0.0.1:" + server.address().getPort())
            .watchHeartbeat(Duration.ofMinutes(1))
            .build();
    var transport =
        new ForwardingTransport(ReconnectingTransport.connect(RemoteOptions.settingsOf(options))) {
          @Override
          public String serverVersion() {
            return "2.9.10";
          }

          @Override
          public CompletionStage<Incoming> request(Outgoing message) {
            boolean first =
                message.subject().contains(".CONSUMER.CREATE.") && consumers.incrementAndGet() == 1;
            var reply = super.request(message);
            return first
                ? reply.thenApplyAsync(info -> copy(info, "", rewrite.apply(info.payload())))
                : reply;
          }

          @Override
          public Subscription subscribe(String to, Consumer<Incoming> receiver) {
            return super.subscribe(
                to,
                consumers.get() > 0
                    ? receiver
                    : message -> receiver.accept(nothingPending(message)));
          }
        };
    client = ConnectedStore.over(transport, options);
    return client.bucket("B");
  }

  private static Incoming nothingPending(Incoming message) {
    return copy(message, message.replyTo().replaceFirst("\\d+$", "0"), message.payload());
  }

  private static Incoming copy(Incoming message, String replyTo, Bytes payload) {
    return new Incoming(
        message.subject(),
        replyTo,
        message.status(),
        message.statusText(),
        message.headers(),
        payload);
  }
}
