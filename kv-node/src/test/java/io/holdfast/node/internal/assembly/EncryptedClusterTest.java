package io.holdfast.node.internal.assembly;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.UnavailableException;
import io.holdfast.net.access.AccessRules;
import io.holdfast.node.HoldfastNode;
import io.holdfast.raft.PeerTls;
import io.holdfast.simulation.support.LogText;
import io.holdfast.simulation.support.TestAuthority;
import io.holdfast.testkit.Eventually;
import io.holdfast.testkit.OwnAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests clusters whose nodes use TLS with each other. */
@Tag("G41")
@Tag("G42")
@Timeout(value = 120, unit = TimeUnit.SECONDS)
class EncryptedClusterTest {
  private static final Duration LONG = Duration.ofSeconds(40);

  @TempDir Path folder = Path.of("");
  private final List<HoldfastNode> nodes = new ArrayList<>();

  @AfterEach
  void close() {
    nodes.forEach(HoldfastNode::close);
  }

  private PeerTls tls(String name) {
    return new PeerTls(
        folder.resolve("ca-cert.pem"),
        folder.resolve(name + "-cert.pem"),
        folder.resolve(name + "-key.pem"));
  }

  private HoldfastNode.Builder node(String name) {
    return HoldfastNode.builder().data(folder.resolve(name)).node(name).peerTls(tls(name));
  }

  private HoldfastNode start(HoldfastNode.Builder builder) {
    HoldfastNode node = builder.start();
    nodes.add(node);
    return node;
  }

  @Test
  @Tag("extended")
  void shouldReplicateWritesAndAddANodeOverTls() throws Exception {
    var authority = TestAuthority.in(folder);
    List<InetSocketAddress> free = OwnAddress.choose().free(3);
    for (int i = 1; i <= 3; i++) {
      authority.issue("n" + i, "CN=node", "DNS:n" + i);
    }
    var two = Map.of("n1", free.get(0), "n2", free.get(1));
    HoldfastNode one = start(node("n1").cluster(two).newCluster());
    HoldfastNode other = start(node("n2").cluster(two).newCluster());
    Eventually.until(
        LONG,
        "no write",
        () -> {
          try {
            other.store().createBucket(BucketConfig.of("B"));
            return true;
          } catch (UnavailableException noLeaderYet) {
            return false;
          }
        });
    long written = other.store().bucket("B").put("k", "v");

    var token = new ArrayList<String>();
    String third = free.get(2).getHostString() + ":" + free.get(2).getPort();
    Eventually.until(
        LONG,
        "no token",
        () -> {
          try {
            var added = one.cluster().orElseThrow().add("n3", third);
            return token.add(added.get(LONG.toSeconds(), TimeUnit.SECONDS));
          } catch (ExecutionException e) {
            // The leader writes the list first.
            assertInstanceOf(UnavailableException.class, e.getCause());
            return false;
          }
        });
    HoldfastNode joined = start(node("n3").join(token.get(0)));

    assertEquals(written, joined.store().bucket("B").get("k").orElseThrow().revision());
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  @Tag("extended")
  void shouldUseANewCertificateForPeersWithOrWithoutAReload(boolean reload) throws Exception {
    TestAuthority.in(folder)
        .issue("n1", "CN=node", "DNS:n1")
        .issue("n2", "CN=node", "DNS:wrong")
        .issue("renewed", "CN=node", "DNS:n2");
    List<InetSocketAddress> free = OwnAddress.choose().free(2);
    var two = Map.of("n1", free.get(0), "n2", free.get(1));
    HoldfastNode one = start(node("n1").cluster(two).newCluster());
    HoldfastNode other = start(node("n2").cluster(two).newCluster());

    try (var log = new LogText()) {
      Files.write(tls("n2").certificate(), Files.readAllBytes(tls("renewed").certificate()));
      Files.write(tls("n2").key(), Files.readAllBytes(tls("renewed").key()));
      if (reload) {
        other.reload(AccessRules.OPEN, null);
      }

      Eventually.once(
          LONG,
          HoldfastException.class,
          () -> one.store().openOrCreateBucket(BucketConfig.of("B")));
      assertEquals(reload ? 0 : 1, log.lines("Reloaded changed TLS files"));
    }
  }

  @Test
  void shouldListenBeyondLoopbackOnlyWithTlsOrInInsecureMode() throws Exception {
    int port;
    try (var free = new ServerSocket(0)) {
      port = free.getLocalPort();
    }
    var everywhere = Map.of("n1", InetSocketAddress.createUnresolved("0.0.0.0", port));
    var clear = Objects.requireNonNull(ClusterSetting.of("n1", everywhere, true, null, null, null));
    var encrypted =
        Objects.requireNonNull(ClusterSetting.of("n1", everywhere, true, null, tls("n1"), null));

    var refused = assertThrows(InvalidArgumentException.class, () -> clear.check(false));

    assertTrue(String.valueOf(refused.getMessage()).contains("--cluster-tls-cert"));
    clear.check(true);
    encrypted.check(false);
  }

  @Test
  void shouldRejectPeerCertificatesWithoutACluster() {
    assertThrows(
        InvalidArgumentException.class,
        () -> HoldfastNode.builder().data(folder.resolve("n")).peerTls(tls("n1")).start());
  }
}
