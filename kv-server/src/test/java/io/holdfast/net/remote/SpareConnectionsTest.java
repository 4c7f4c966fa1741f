package io.holdfast.net.remote;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.WatchOptions;
import io.holdfast.kv.internal.engine.store.LocalStore;
import io.holdfast.kv.internal.engine.store.MemoryStore;
import io.holdfast.net.access.AccessRules;
import io.holdfast.net.access.Permissions;
import io.holdfast.net.access.User;
import io.holdfast.net.server.ServerOptions;
import io.holdfast.net.server.internal.NatsServer;
import io.holdfast.net.server.internal.extension.ExtensionService;
import io.holdfast.simulation.support.FaultProxy;
import io.holdfast.simulation.support.LogText;
import io.holdfast.testkit.Eventually;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Spare connections on real sockets, and the room that they leave for other clients. */
@Timeout(60)
@Tag("G33")
@Tag("extended")
class SpareConnectionsTest {
  private static final Duration LONG = Duration.ofSeconds(20);

  private final LocalStore state = MemoryStore.open();
  private final ExecutorService readers = Executors.newFixedThreadPool(2);
  private final List<AutoCloseable> opened = new ArrayList<>();

  private NatsServer serve(UnaryOperator<ServerOptions.Builder> settings) {
    var options = settings.apply(ServerOptions.builder().port(0)).build();
    var server =
        NatsServer.start(
            options, state, new ExtensionService(state, readers, options.maxPayload()));
    opened.add(server);
    return server;
  }

  private static String addressOf(NatsServer node) {
    return "127.0.0.1:" + node.address().getPort();
  }

  private static void advertise(NatsServer one, NatsServer other) {
    List.of(one, other).forEach(node -> node.advertise(List.of(addressOf(one), addressOf(other))));
  }

  private KeyValueStore connect(NatsServer node) throws InterruptedException {
    KeyValueStore store =
        RemoteStore.connect(RemoteOptions.to("nats://" + addressOf(node)).build());
    opened.add(0, store);
    return store;
  }

  @AfterEach
  void close() throws Exception {
    for (AutoCloseable each : opened) {
      each.close();
    }
    state.close();
    readers.shutdownNow();
  }

  @Test
  void shouldFailOverToTheSpareWithoutANewConnection() throws Exception {
    NatsServer first = serve(same -> same);
    NatsServer second = serve(same -> same);
    try (var proxy = new FaultProxy(second.address().getPort())) {
      var members = List.of(addressOf(first), proxy.url().replace("nats://", ""));
      List.of(first, second).forEach(node -> node.advertise(members));
      Bucket bucket = connect(first).createBucket(BucketConfig.of("B"));
      var heard = new RecordedWatch();
      opened.add(0, bucket.watch(WatchOptions.all(), heard));
      assertEquals("synced 0", heard.next());
      Eventually.until(LONG, "there is no spare", () -> second.connections() == 1);

      first.close();

      assertEquals(1, bucket.put("k", "v"));
      assertEquals("PUT k@1=v", heard.next());
      assertEquals(1, proxy.connections());
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldAdmitAsManyClientsAsWithoutSpares(boolean perAddress) throws Exception {
    NatsServer roomy = serve(same -> same);
    NatsServer small =
        serve(limits -> perAddress ? limits.maxPerAddress(8) : limits.maxConnections(8));
    advertise(roomy, small);
    for (int i = 0; i < 10; i++) {
      connect(roomy);
    }
    Eventually.until(LONG, "there are too few spares", () -> small.connections() >= 5);

    var clients = new ArrayList<KeyValueStore>();
    Eventually.until(
        LONG,
        "spares keep clients out",
        () -> {
          try {
            clients.add(connect(small));
          } catch (UnavailableException slotInUse) {
            // A spare takes a slot until it has logged in and said what it is.
          }
          return clients.size() == 8;
        });

    assertThrows(UnavailableException.class, () -> connect(small));
    for (KeyValueStore client : clients) {
      assertEquals(List.of(), client.buckets());
    }
  }

  @Test
  void shouldLogTheRefusedLoginOfASpare() throws Exception {
    NatsServer open = serve(same -> same);
    NatsServer secured =
        serve(settings ->
            settings.access(
                AccessRules.ofUsers(List.of(User.withPassword("app", "s3cret", Permissions.ALL)))));
    advertise(open, secured);
    try (var log = new LogText()) {
      KeyValueStore store = connect(open);

      Eventually.until(
          LONG, "nothing was logged", () -> log.all().contains("Cannot open a spare connection"));
      assertTrue(log.all().contains("refused the credentials"), log::all);
      assertEquals(List.of(), store.buckets());
    }
  }
}
