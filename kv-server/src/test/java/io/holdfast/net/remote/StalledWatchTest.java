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
import io.holdfast.net.server.internal.extension.ExtensionService;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests consumers that send heartbeats in the middle of the initial state. */
@Timeout(60)
class StalledWatchTest {
  private static final List<String> STATE =
      List.of("PUT a@1=1", "PUT b@3=new", "DELETE c@5", "synced 5");

  private final LocalStore local = MemoryStore.open();
  private final AtomicInteger consumers = new AtomicInteger();
  private final RecordedWatch events = new RecordedWatch();
  private NatsServer server;
  private KeyValueStore client;

  /** What the first consumer sends after each of its deliveries. */
  private enum Behavior {
    STALL(2),
    SLOW(1),
    FLOW_CONTROL(5),
    PAUSE(5);

    final int heartbeats;

    Behavior(int heartbeats) {
      this.heartbeats = heartbeats;
    }
  }

  @AfterEach
  void close() {
    client.close();
    server.close();
    local.close();
  }

  private Bucket open(boolean holdfast, Behavior behavior) throws InterruptedException {
    Bucket bucket = local.createBucket(BucketConfig.builder("B").history(5).build());
    bucket.put("a", "1");
    bucket.put("b", "old");
    bucket.put("b", "new");
    bucket.put("c", "old");
    bucket.delete("c");
    var serving = ServerOptions.builder().port(0).build();
    server =
        holdfast
            ? NatsServer.start(
                serving, local, new ExtensionService(local, Runnable::run, serving.maxPayload()))
            : NatsServer.start(serving, local);
    var options = RemoteOptions.to("nats://127.0.0.1:" + server.address().getPort()).build();
    var transport =
        new ForwardingTransport(ReconnectingTransport.connect(RemoteOptions.settingsOf(options))) {
          @Override
          public Subscription subscribe(String to, Consumer<Incoming> receiver) {
            return super.subscribe(
                to, consumers.incrementAndGet() == 1 ? disturbed(behavior, receiver) : receiver);
          }
        };
    client = ConnectedStore.over(transport, options);
    return client.bucket("B");
  }

  private static Consumer<Incoming> disturbed(Behavior behavior, Consumer<Incoming> receiver) {
    var headers = new ArrayList<>(List.of("Nats-Last-Stream", "1"));
    if (behavior == Behavior.FLOW_CONTROL) {
      headers.addAll(List.of("Nats-Consumer-Stalled", "flow.reply"));
    }
    var heartbeat = new Incoming("", "", 100, "Idle Heartbeat", headers, Bytes.EMPTY);
    var messages = new AtomicInteger();
    return message -> {
      if (messages.incrementAndGet() == 1 || behavior != Behavior.STALL) {
        receiver.accept(message);
      }
      for (int i = 0; i < behavior.heartbeats; i++) {
        receiver.accept(heartbeat);
      }
    };
  }

  private void assertSyncsWith(int expectedConsumers, Bucket bucket) throws InterruptedException {
    bucket.watch(WatchOptions.all(), events);

    assertEquals(STATE, events.next(STATE.size()));
    assertEquals(expectedConsumers, consumers.get());
  }

  @Test
  void shouldRestartWithoutRepeatedOrReplacedValues() throws Exception {
    assertSyncsWith(2, open(false, Behavior.STALL));
  }

  @Test
  void shouldFinishAStalledListing() throws Exception {
    assertEquals(List.of("a", "b"), open(false, Behavior.STALL).keys().items());
  }

  @Test
  void shouldWaitForAServerThatStillDelivers() throws Exception {
    assertSyncsWith(1, open(false, Behavior.SLOW));
  }

  @Test
  void shouldWaitDuringFlowControl() throws Exception {
    assertSyncsWith(1, open(false, Behavior.FLOW_CONTROL));
  }

  @Test
  void shouldWaitForAHoldfastServer() throws Exception {
    assertSyncsWith(1, open(true, Behavior.PAUSE));
  }
}
