package io.holdfast.net.remote;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.Operation;
import io.holdfast.kv.StoreClosedException;
import io.holdfast.kv.Transaction;
import io.holdfast.kv.UnavailableException;
import io.holdfast.net.tls.ClientTls;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Tests a client that starts without a server, with an existing bucket, or with other library
 * versions.
 */
@Timeout(30)
class StartUpTest {
  @Test
  void connectsInTheBackgroundOnceTheServerIsUp() throws Exception {
    try (var server = new RemoteFixture()) {
      server.stop();
      try (var store =
          RemoteStore.connect(
              RemoteFixture.optionsFor(server.url()).connectInBackground().build())) {
        var down = assertThrows(UnavailableException.class, store::buckets);
        assertTrue(down.getMessage().contains("nothing listens on port"), down.getMessage());
        server.restart();
        while (store.capabilities().description().contains("not connected")) {
          Thread.sleep(10);
        }
        assertEquals(1, store.createBucket(BucketConfig.of("b")).put("k", Bytes.EMPTY));
      }
    }
  }

  @Test
  void closingEndsTheAttemptsToConnect() throws Exception {
    try (var server = new RemoteFixture()) {
      server.stop();
      var store =
          RemoteStore.connect(
              RemoteFixture.optionsFor(server.url())
                  .connectionName("abandoned")
                  .connectInBackground()
                  .build());
      store.close();
      assertThrows(StoreClosedException.class, store::buckets);
      while (Thread.getAllStackTraces().keySet().stream()
          .anyMatch(thread -> thread.getName().startsWith("abandoned"))) {
        Thread.sleep(10);
      }
    }
  }

  @Test
  void urlsMayBeSeparatedByCommas() {
    assertEquals(
        List.of("nats://a:1", "nats://b:2", "c:3"),
        RemoteOptions.to("nats://a:1, nats://b:2", "c:3").build().urls());
    assertEquals(
        List.of("nats://u:p,w@a:1", "nats://u:p,w@b:2"),
        RemoteOptions.to("nats://u:p,w@a:1,nats://u:p,w@b:2").build().urls());
    assertEquals(List.of("u:p@a:1", "u:p@b:2"), RemoteOptions.to("u:p@a:1,u:p@b:2").build().urls());
    assertThrows(InvalidArgumentException.class, () -> RemoteOptions.to("nats://a:1,"));
  }

  @Test
  void openOrCreateKeepsTheSettingsOfAnExistingBucket() throws Exception {
    try (var server = new RemoteFixture();
        var store = server.connect()) {
      store.openOrCreateBucket(BucketConfig.builder("settings").history(20).build());
      assertEquals(
          20, store.openOrCreateBucket(BucketConfig.of("settings")).status().config().history());
    }
  }

  @Test
  void theClientNeedsNoNetty() throws Exception {
    try (var server = new RemoteFixture()) {
      connectWithout("io.netty.", server.url());
      assertEquals(1, server.local().buckets().size());
    }
  }

  @Test
  void shouldReportAnOutdatedJnats() {
    try (var server = new RemoteFixture()) {
      var failure =
          assertThrows(
              InvocationTargetException.class,
              () -> connectWithout("io.nats.client.Options$HostnameResolveMode", server.url()));
      assertTrue(
          failure.getCause().getMessage().startsWith("Holdfast needs io.nats:jnats 2.25.3"),
          failure.getCause().toString());
    }
  }

  private static void connectWithout(String hidden, String url) throws Exception {
    var loader =
        new ClassLoader(ClassLoader.getPlatformClassLoader()) {
          @Override
          protected Class<?> findClass(String name) throws ClassNotFoundException {
            try (var in =
                ClassLoader.getSystemResourceAsStream(name.replace('.', '/') + ".class")) {
              if (in == null || name.startsWith(hidden)) {
                throw new ClassNotFoundException(name);
              }
              byte[] code = in.readAllBytes();
              return defineClass(name, code, 0, code.length);
            } catch (IOException e) {
              throw new ClassNotFoundException(name, e);
            }
          }
        };
    loader.loadClass(Client.class.getName()).getMethod("run", String.class).invoke(null, url);
  }

  /** Runs in a class loader that hides a library. */
  public static final class Client {
    private Client() {}

    public static void run(String url) throws InterruptedException {
      var _ = ClientTls.SYSTEM.context();
      try (var store = RemoteStore.connect(RemoteOptions.to(url).build())) {
        var bucket = store.createBucket(BucketConfig.of("b"));
        bucket.put("k", Bytes.EMPTY);
        bucket.commit(Transaction.always().then(Operation.Delete.of("k")).build());
        bucket.entries();
      }
    }
  }
}
