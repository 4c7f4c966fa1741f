package io.holdfast.net.remote;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.internal.engine.command.Command;
import io.holdfast.kv.internal.engine.store.LocalStore;
import io.holdfast.kv.internal.engine.store.MemoryStore;
import io.holdfast.net.server.ServerOptions;
import io.holdfast.net.server.internal.NatsServer;
import io.holdfast.net.server.internal.extension.ExtensionService;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the command that a server submits for a compaction. */
@Timeout(60)
class LatePurgeTest {
  private final LocalStore local = MemoryStore.open();

  @AfterEach
  void close() {
    local.close();
  }

  private interface BeforeSubmit {
    void accept(Command command) throws InterruptedException;
  }

  private long compact(BeforeSubmit step) throws InterruptedException {
    local.createBucket(BucketConfig.of("b")).delete("a");
    InvocationHandler handler =
        (proxy, method, arguments) -> {
          if (method.getName().equals("submit")) {
            step.accept((Command) arguments[0]);
          }
          return method.invoke(local, arguments);
        };
    var served =
        (LocalStore)
            Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {LocalStore.class}, handler);
    var options = ServerOptions.builder().port(0).build();
    var extension = new ExtensionService(local, Runnable::run, options.maxPayload());
    try (var server = NatsServer.start(options, served, extension);
        var client =
            RemoteStore.connect(
                RemoteOptions.to("nats://127.0.0.1:" + server.address().getPort()).build())) {
      return client.bucket("b").compact(Duration.ZERO);
    }
  }

  @Test
  void shouldKeepTheValueOfABucketThatIsRecreatedJustBeforeTheSubmit() throws Exception {
    BeforeSubmit recreate =
        purge -> {
          local.deleteBucket("b");
          local.createBucket(BucketConfig.of("b")).put("a", "new");
        };

    assertThrows(UnavailableException.class, () -> compact(recreate));

    assertEquals(List.of("a"), local.bucket("b").keys().items());
  }
}
