package io.holdfast.node.internal.assembly;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.cluster.ClusterStatus.NodeStatus;
import io.holdfast.kv.cluster.ClusterStatus.Role;
import io.holdfast.node.HoldfastNode;
import io.holdfast.testkit.Eventually;
import io.holdfast.testkit.OwnAddress;
import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.Nats;
import io.nats.client.Options;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the addresses that an unmodified client learns from one node. */
@Tag("G33")
@Timeout(value = 120, unit = TimeUnit.SECONDS)
class PeerAdvertiserTest {
  private static final Duration LONG = Duration.ofSeconds(40);

  @TempDir Path folder = Path.of("");
  private final Map<String, HoldfastNode> nodes = new TreeMap<>();

  @AfterEach
  void close() {
    nodes.values().forEach(HoldfastNode::close);
  }

  private HoldfastNode node(String name) {
    return Objects.requireNonNull(nodes.get(name));
  }

  private String at(String name) {
    InetSocketAddress address = node(name).address().orElseThrow();
    return address.getHostString() + ":" + address.getPort();
  }

  private static Set<String> known(Connection connection) {
    return connection.getServers().stream()
        .map(url -> url.substring(url.lastIndexOf('/') + 1))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  @Test
  void shouldNotifyClientsWhenNodesJoinOrLeave() throws Exception {
    List<InetSocketAddress> free = OwnAddress.choose().free(3);
    var addresses = Map.of("n1", free.get(0), "n2", free.get(1), "n3", free.get(2));
    for (String name : addresses.keySet()) {
      HoldfastNode.Builder builder =
          HoldfastNode.builder()
              .data(folder.resolve(name))
              .node(name)
              .cluster(addresses)
              .newCluster()
              .listen(0);
      // As when clients connect through a proxy or load balancer.
      nodes.put(
          name, (name.equals("n3") ? builder.clientAdvertise("127.0.0.1:1") : builder).start());
    }
    String first = node("n1").url().orElseThrow();
    Connection client =
        Nats.connect(
            Options.builder()
                .server(first)
                .connectionTimeout(Duration.ofSeconds(10))
                .maxReconnects(-1)
                .reconnectWait(Duration.ofMillis(20))
                .build());
    try {
      Set<String> all = new TreeSet<>(Set.of(at("n1"), at("n2"), "127.0.0.1:1"));
      Eventually.until(LONG, "not all nodes are known", () -> known(client).equals(all));
      Eventually.until(LONG, "the leader is not told", () -> namesTheLeader(client));

      node("n1").close();

      Eventually.until(
          LONG,
          "the client did not find another node",
          () -> String.valueOf(client.getConnectedUrl()).endsWith(at("n2")));
      // The client reports the new URL before it changes its status.
      Eventually.until(
          LONG,
          "the client did not connect",
          () -> client.getStatus() == Connection.Status.CONNECTED);
    } finally {
      client.close();
    }
  }

  /** In the order of all nodes, and by name unless it is the node that is asked. */
  private boolean namesTheLeader(Connection toFirst) throws InterruptedException {
    String leader =
        Eventually.within(LONG, node("n1").cluster().orElseThrow().status()).nodes().stream()
            .filter(node -> node.role() == Role.LEADER)
            .map(NodeStatus::clients)
            .findFirst()
            .orElse("nobody");
    byte[] question = "{\"v\":1}".getBytes(UTF_8);
    Message answer =
        Objects.requireNonNull(toFirst.request("$HOLDFAST.API.INFO", question, LONG), "no answer");
    String told = new String(answer.getData(), UTF_8);
    return toFirst.getServerInfo().getConnectURLs().get(0).equals(leader)
        && told.contains("\"leader\":\"" + leader + "\"") != leader.equals(at("n1"));
  }

  @Test
  void shouldRejectAnInvalidAdvertisedAddress() {
    assertThrows(
        InvalidArgumentException.class, () -> HoldfastNode.builder().clientAdvertise("outside"));
  }
}
