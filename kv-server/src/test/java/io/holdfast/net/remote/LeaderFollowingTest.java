package io.holdfast.net.remote;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.Watch;
import io.holdfast.kv.WatchOptions;
import io.holdfast.kv.internal.engine.store.LocalStore;
import io.holdfast.kv.internal.engine.store.MemoryStore;
import io.holdfast.net.server.ServerOptions;
import io.holdfast.net.server.internal.NatsServer;
import io.holdfast.net.server.internal.extension.ExtensionService;
import io.holdfast.testkit.Eventually;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests how a client follows the leader of two nodes. */
@Timeout(60)
@Tag("extended")
class LeaderFollowingTest {
  private static final Duration LONG = Duration.ofSeconds(20);

  private final LocalStore state = MemoryStore.open();
  private final ExecutorService readers = Executors.newFixedThreadPool(2);
  private final NatsServer one = serve();
  private final NatsServer other = serve();
  private volatile @Nullable NatsServer leader;
  private volatile @Nullable NatsServer lastWriter;

  private NatsServer serve() {
    var options = ServerOptions.builder().port(0).build();
    var own = new AtomicReference<NatsServer>();
    InvocationHandler recording =
        (proxy, method, arguments) -> {
          if (method.getName().equals("submit")) {
            lastWriter = own.get();
          }
          return method.invoke(state, arguments);
        };
    var store =
        (LocalStore)
            Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {LocalStore.class}, recording);
    var service =
        new ExtensionService(
            store, readers, options.maxPayload(), () -> leaderAsToldBy(own.get()), () -> "", "");
    NatsServer server = NatsServer.start(options, store, service);
    own.set(server);
    return server;
  }

  private String leaderAsToldBy(@Nullable NatsServer node) {
    NatsServer leads = leader;
    return leads == null || leads == node ? "" : addressOf(leads);
  }

  @AfterEach
  void close() {
    one.close();
    other.close();
    state.close();
    readers.shutdownNow();
  }

  private static String addressOf(NatsServer node) {
    return "127.0.0.1:" + node.address().getPort();
  }

  private void lead(NatsServer node) {
    leader = node;
    NatsServer follows = node == one ? other : one;
    var order = List.of(addressOf(node), addressOf(follows));
    one.advertise(order);
    other.advertise(order);
  }

  /** Writes until {@code node} is the one that serves the client's requests. */
  private void awaitAt(NatsServer node, Bucket bucket, List<String> written) throws Exception {
    Eventually.until(
        LONG,
        "the client does not use the leader",
        () -> {
          put(bucket, written);
          return node.equals(lastWriter);
        });
  }

  @Test
  void shouldFollowTheLeaderAndLoseNoWrite() throws Exception {
    lead(one);
    var options =
        RemoteOptions.to("nats://" + addressOf(other))
            .requestTimeout(Duration.ofSeconds(2))
            .preferLeader()
            .build();
    try (KeyValueStore store = RemoteStore.connect(options)) {
      Bucket bucket = store.createBucket(BucketConfig.of("B"));
      List<String> heard = new CopyOnWriteArrayList<>();
      Watch watch = bucket.watch(WatchOptions.all(), entry -> heard.add(entry.key()));
      try {
        List<String> written = new ArrayList<>();
        awaitAt(one, bucket, written);
        lead(other);
        awaitAt(other, bucket, written);
        Eventually.until(LONG, "the watch misses puts", () -> heard.size() >= written.size());
        assertEquals(written, heard);
      } finally {
        watch.close();
      }
    }
  }

  @Test
  void shouldConnectToTheLeaderByDefaultIfItsUrlIsConfigured() throws Exception {
    var options =
        RemoteOptions.to("nats://" + addressOf(one), "nats://" + addressOf(other))
            .requestTimeout(Duration.ofSeconds(1))
            .build();
    lead(one);
    try (var store = RemoteStore.connect(options)) {
      Bucket bucket = store.createBucket(BucketConfig.of("B"));
      assertEquals(one, lastWriter);
      lead(other);
      awaitAt(other, bucket, new ArrayList<>());
    }
    assertFalse(RemoteOptions.to("nats://a", "nats://b").ignoreLeader().build().followsLeader());
  }

  @Test
  void shouldNotConnectToTheLeaderByDefaultIfItsUrlIsNotConfigured() throws Exception {
    lead(one);
    try (NatsServer third = serve();
        var store =
            RemoteStore.connect(
                RemoteOptions.to("nats://" + addressOf(other), "nats://" + addressOf(third))
                    .build())) {
      store.createBucket(BucketConfig.of("B"));
      assertNotEquals(one, lastWriter);
    }
  }

  private static void put(Bucket bucket, List<String> written) throws InterruptedException {
    String key = "k" + written.size();
    bucket.put(key, "v");
    written.add(key);
  }
}
