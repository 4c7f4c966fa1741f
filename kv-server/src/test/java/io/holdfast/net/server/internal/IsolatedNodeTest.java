package io.holdfast.net.server.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.internal.engine.store.LocalStore;
import io.holdfast.kv.internal.engine.store.MemoryStore;
import io.holdfast.net.server.ServerOptions;
import io.holdfast.net.server.internal.extension.ExtensionService;
import io.holdfast.testkit.Eventually;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what a node without a leader tells the clients that compare it with other nodes. */
@Tag("G33")
@Timeout(60)
class IsolatedNodeTest {
  private static final String INFO = "$HOLDFAST.API.INFO";
  private static final Duration HEARTBEAT = Duration.ofMillis(100);

  private volatile CompletableFuture<Void> barrier = CompletableFuture.completedFuture(null);
  private volatile boolean isolated;

  private final LocalStore store = MemoryStore.open();
  private final NatsServer server = serve();

  @AfterEach
  void close() {
    server.close();
    store.close();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void shouldAnswerAWaitingHealthRequestOnlyAfterTheBarrier(boolean passes) throws IOException {
    barrier = new CompletableFuture<>();
    try (var client = connect()) {
      String body = "{\"v\":1,\"wait\":true}";
      client.send("SUB late 1\r\nPUB " + INFO + " late " + body.length() + "\r\n" + body + "\r\n");
      assertFalse(client.request(INFO, "{\"v\":1}").contains("unready"));
      assertEquals("PONG", client.send("PING\r\n").line());

      if (passes) {
        barrier.complete(null);
      } else {
        barrier.completeExceptionally(new UnavailableException("no leader"));
      }

      var answer = client.message();
      assertEquals("late", answer.subject());
      assertTrue(answer.payload().contains("\"version\":1"), answer.payload());
      assertEquals(!passes, answer.payload().contains("\"unready\":true"), answer.payload());
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"active", "spare"})
  void shouldOnlyWithholdHeartbeatsFromAClientThatHasDeclaredItsLink(String use) throws Exception {
    try (var client = connect()) {
      String header = "NATS/1.0\r\nHoldfast-Link: " + use + "\r\n\r\n";
      client.send(
          "SUB info 1\r\nHPUB %s info %s %s\r\n%s{\"v\":1}\r\n"
              .formatted(INFO, header.length(), header.length() + 7, header));
      assertEquals("info", client.message().subject());
      watch(client);

      isolated = true;
      // The first ping waits for a heartbeat that is being sent, and the second collects it.
      client.untilPong();
      client.untilPong();
      Eventually.pass(HEARTBEAT.multipliedBy(3));
      assertEquals("PONG", client.send("PING\r\n").line());

      isolated = false;
      assertEquals("100 Idle Heartbeat", client.message().status());
    }
  }

  @Test
  void shouldDisconnectAWatcherThatHasNotDeclaredItsLink() throws Exception {
    try (var client = connect()) {
      client.request(INFO, "{\"v\":1}");
      watch(client);

      isolated = true;

      for (String frame = client.line(); !frame.equals("<closed>"); frame = client.line()) {
        assertEquals("100 Idle Heartbeat", client.message(frame).status());
      }
    }
  }

  private void watch(RawClient client) throws IOException, InterruptedException {
    store.createBucket(BucketConfig.of("B"));
    String consumer =
        "{'stream_name':'KV_B','config':{'ack_policy':'none','deliver_subject':'feed','idle_heartbeat':%s}}"
            .formatted(HEARTBEAT.toNanos())
            .replace('\'', '"');
    String created = client.request("$JS.API.CONSUMER.CREATE.KV_B", consumer);
    assertFalse(created.contains("\"error\""), created);
    assertEquals("100 Idle Heartbeat", client.send("SUB feed 2\r\n").message().status());
  }

  private RawClient connect() throws IOException {
    return new RawClient(server.address().getPort()).connect();
  }

  private NatsServer serve() {
    var node =
        (LocalStore)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {LocalStore.class},
                (proxy, method, arguments) ->
                    switch (method.getName()) {
                      case "readBarrier" -> barrier;
                      case "isIsolated" -> isolated;
                      default -> method.invoke(store, arguments);
                    });
    var options = ServerOptions.builder().port(0).build();
    return NatsServer.start(
        options, node, new ExtensionService(node, Runnable::run, options.maxPayload()));
  }
}
