package io.holdfast.net.server.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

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
import java.util.HashMap;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests whom a node disconnects while it can serve nothing. */
@Tag("G15")
@Timeout(60)
class FullNodeTest {
  private static final List<String> SUBJECTS =
      List.of("$KV.B.k", "$JS.API.DIRECT.GET.KV_B.$KV.B.k", "$JS.API.STREAM.INFO.KV_B");

  private volatile boolean isolated;
  private volatile boolean full;
  private int requests;

  @Test
  void shouldDisconnectOnlyPlainClientsAndOnlyIfTheDiskIsFull() throws Exception {
    var clients = new HashMap<String, RawClient>();
    try (LocalStore store = MemoryStore.open();
        var server = serve(store);
        var holdfast = connect(server)) {
      store.createBucket(BucketConfig.of("B"));
      ask(holdfast, "$HOLDFAST.API.INFO");
      for (String subject : SUBJECTS) {
        clients.put(subject, connect(server));
      }
      Eventually.pass(Duration.ofSeconds(2));
      isolated = true;

      for (String subject : SUBJECTS) {
        RawClient plain = clients.get(subject);
        full = false;
        assertKept(plain, subject);
        full = true;
        assertKept(holdfast, subject);
        ask(plain, subject);
        assertEquals(0, plain.drain(), subject);
      }

      long start = System.nanoTime();
      try (var fresh = connect(server)) {
        ask(fresh, SUBJECTS.get(0));
        if (System.nanoTime() - start < Duration.ofSeconds(1).toNanos()) {
          assertEquals("PONG", fresh.send("PING\r\n").line(), "a new connection is spared");
        }
      }
    } finally {
      for (RawClient client : clients.values()) {
        client.close();
      }
    }
  }

  private void assertKept(RawClient client, String subject) throws IOException {
    ask(client, subject);
    assertEquals("PONG", client.send("PING\r\n").line(), subject);
  }

  private void ask(RawClient client, String subject) throws IOException {
    int id = ++requests;
    client.send("SUB answer" + id + " " + id + "\r\n");
    client.send("PUB " + subject + " answer" + id + " 0\r\n\r\n").message();
  }

  private static RawClient connect(NatsServer server) throws IOException {
    return new RawClient(server.address().getPort())
        .send("CONNECT {\"verbose\":false,\"headers\":true,\"no_responders\":true}\r\n");
  }

  private NatsServer serve(LocalStore store) {
    var node =
        (LocalStore)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {LocalStore.class},
                (proxy, method, arguments) -> {
                  if (method.getName().equals("isIsolatedByFullDisk")) {
                    return full;
                  }
                  return isolated && CompletionStage.class.isAssignableFrom(method.getReturnType())
                      ? CompletableFuture.failedStage(new UnavailableException("no leader"))
                          .toCompletableFuture()
                      : method.invoke(store, arguments);
                });
    var options = ServerOptions.builder().port(0).build();
    return NatsServer.start(
        options, node, new ExtensionService(node, Runnable::run, options.maxPayload()));
  }
}
