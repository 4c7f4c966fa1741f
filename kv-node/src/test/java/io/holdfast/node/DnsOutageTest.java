package io.holdfast.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.net.remote.RemoteOptions;
import io.holdfast.net.remote.RemoteStore;
import io.holdfast.net.tls.ClientTls;
import io.holdfast.net.tls.TlsOptions;
import io.holdfast.raft.Recovery;
import io.holdfast.raft.RecoveryOptions;
import io.holdfast.simulation.support.LogText;
import io.holdfast.simulation.support.TestAuthority;
import io.holdfast.testkit.Eventually;
import io.holdfast.testkit.OwnAddress;
import io.nats.client.support.NatsInetAddress;
import io.nats.client.support.NatsInetAddressProvider;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a client that reconnects while the lookup of its server's name fails or hangs. */
@Tag("extended")
@Timeout(120)
class DnsOutageTest {
  private static final Duration LONG = Duration.ofSeconds(30);
  private static final String NAME = "kv.example";
  private static final String WARNING = "The DNS lookup of host '" + NAME + "'";

  enum Kind {
    CLUSTER,
    STANDALONE,
    STANDALONE_WITH_TLS,
    MEMORY_WITH_TLS
  }

  @TempDir Path directory;
  private final List<HoldfastNode> nodes = new ArrayList<>();
  private List<InetSocketAddress> free;
  private InetSocketAddress address;
  private TestAuthority authority;
  private volatile Future<InetAddress> answer;

  @BeforeEach
  void replaceTheNameService() throws IOException {
    free = OwnAddress.choose().free(3);
    address = free.get(0);
    answer = CompletableFuture.completedFuture(address.getAddress());
    NatsInetAddress.setProvider(
        new NatsInetAddressProvider() {
          @Override
          public InetAddress[] getAllByName(String host) throws UnknownHostException {
            try {
              return new InetAddress[] {
                host.equals(NAME) ? answer.get() : InetAddress.getByName(host)
              };
            } catch (ExecutionException | InterruptedException e) {
              throw new UnknownHostException(host);
            }
          }
        });
  }

  @AfterEach
  void stop() {
    NatsInetAddress.setProvider(null);
    nodes.forEach(HoldfastNode::halt);
  }

  @ParameterizedTest
  @CsvSource({"CLUSTER, false", "CLUSTER, true", "STANDALONE_WITH_TLS, false"})
  void shouldReconnectAtTheLastAddressAndWarnOnce(Kind kind, boolean hangs) throws Exception {
    HoldfastNode node = start(kind, "ours", address);
    try (var log = new LogText();
        var store = RemoteStore.connect(options().build())) {
      answer = hangs ? new CompletableFuture<>() : failure();
      for (int restarts = 0; restarts < 2; restarts++) {
        node.halt();
        node = start(kind, "ours", address);

        assertEquals(List.of("ours"), bucketsOnceConnected(store));
      }
      assertEquals(1, log.lines(WARNING), log.all());
    }
  }

  @ParameterizedTest
  @EnumSource
  void shouldUseARestoreAtTheLastAddressOnlyAfterALookup(Kind kind) throws Exception {
    HoldfastNode ours = start(kind, "ours", address);
    try (var log = new LogText();
        var store = RemoteStore.connect(options().build())) {
      var late = new CompletableFuture<InetAddress>();
      answer = late;
      ours.halt();
      start(kind, "theirs", address);

      assertThrows(HoldfastException.class, store::buckets);
      assertEquals(1, log.lines(WARNING), log.all());

      late.complete(address.getAddress());
      assertEquals(List.of("theirs"), bucketsOnceConnected(store));
    }
  }

  @Test
  void shouldNotRelyOnACustomContextToVerifyTheName() throws Exception {
    HoldfastNode node = start(Kind.STANDALONE_WITH_TLS, "ours", address);
    var custom = ClientTls.SYSTEM.trust(authority.certificate()).context();
    try (var store = RemoteStore.connect(options().tls(custom).build())) {
      answer = failure();
      node.halt();
      start(Kind.STANDALONE_WITH_TLS, "ours", address);

      assertThrows(HoldfastException.class, store::buckets);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"", ",'holdfast':{},'connect_urls':['a:1']"})
  @SuppressWarnings("try") // The store only has to be open.
  void shouldSendNothingToAServerWithoutTheClusterId(String fields) throws Exception {
    HoldfastNode node = start(Kind.CLUSTER, "ours", address);
    try (var store = RemoteStore.connect(options().user("app", "secret").build())) {
      answer = failure();
      node.halt();

      assertEquals(-1, firstByteAfter("INFO {'proto':1,'auth_required':true" + fields + "}\r\n"));
    }
  }

  @Test
  void shouldMoveToAStandbyAlthoughEveryLookupIsSlow() throws Exception {
    HoldfastNode ours = start(Kind.CLUSTER, "ours", address);
    var standby = new InetSocketAddress(OwnAddress.choose().free(1).get(0).getAddress(), port());
    try (var store = RemoteStore.connect(options().build())) {
      answer =
          new CompletableFuture<>() {
            @Override
            public InetAddress get() {
              Eventually.pass(Duration.ofSeconds(1));
              return standby.getAddress();
            }
          };
      ours.halt();
      start(Kind.CLUSTER, "theirs", standby);

      assertEquals(List.of("theirs"), bucketsOnceConnected(store));
    }
  }

  private int port() {
    return address.getPort();
  }

  private static Future<InetAddress> failure() {
    return CompletableFuture.failedFuture(new UnknownHostException(NAME));
  }

  private RemoteOptions.Builder options() {
    var options = RemoteOptions.to(NAME + ":" + port()).requestTimeout(Duration.ofSeconds(2));
    return authority == null
        ? options
        : options.tls(ClientTls.SYSTEM.trust(authority.certificate()));
  }

  private static List<String> bucketsOnceConnected(KeyValueStore store) throws Exception {
    return Eventually.once(LONG, HoldfastException.class, store::buckets).stream()
        .map(status -> status.config().name())
        .toList();
  }

  /** Starts a store that has one bucket, {@code name}. A durable "theirs" is a restore. */
  private HoldfastNode start(Kind kind, String name, InetSocketAddress at) throws Exception {
    if (kind != Kind.MEMORY_WITH_TLS && name.equals("theirs")) {
      Path backup = directory.resolve("backup");
      try (var source = HoldfastNode.builder().memory().start()) {
        source.store().createBucket(BucketConfig.of(name));
        source.backup(backup);
      }
      Recovery.with(RecoveryOptions.DEFAULT).restore(backup, directory.resolve(name));
    }
    var builder = HoldfastNode.builder().listen(at.getHostString(), at.getPort());
    if (kind == Kind.MEMORY_WITH_TLS) {
      builder.memory();
    } else {
      builder.data(directory.resolve(name));
    }
    if (kind == Kind.CLUSTER) {
      builder.node("n1").cluster(Map.of("n1", free.get(name.equals("ours") ? 1 : 2))).newCluster();
      builder.clientAdvertise(NAME + ":" + port());
    } else if (kind != Kind.STANDALONE) {
      if (authority == null) {
        authority = TestAuthority.in(directory).issue("server", "CN=any", "DNS:" + NAME);
      }
      builder.tls(TlsOptions.of(authority.certificateOf("server"), authority.keyOf("server")));
    }
    HoldfastNode node = builder.start();
    nodes.add(node);
    Eventually.once(
        LONG,
        HoldfastException.class,
        () -> node.store().openOrCreateBucket(BucketConfig.of(name)));
    return node;
  }

  private int firstByteAfter(String greeting) throws IOException {
    try (var stranger = new ServerSocket(port(), 8, address.getAddress());
        var client = stranger.accept()) {
      client.getOutputStream().write(greeting.replace('\'', '"').getBytes(UTF_8));
      try {
        return client.getInputStream().read();
      } catch (SocketException reset) {
        return -1;
      }
    }
  }
}
