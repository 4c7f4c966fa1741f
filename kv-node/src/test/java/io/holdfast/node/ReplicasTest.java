package io.holdfast.node;

import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.Waiting;
import io.holdfast.testkit.Eventually;
import io.holdfast.testkit.OwnAddress;
import io.nats.client.Nats;
import io.nats.client.Options;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The replica limit follows the size of a cluster that was started with default options. */
@Tag("extended")
@Timeout(120)
class ReplicasTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(40);

  private final List<HoldfastNode> nodes = new ArrayList<>();

  @TempDir Path folder = Path.of("");

  @AfterEach
  void close() {
    nodes.forEach(HoldfastNode::close);
  }

  @Test
  void shouldLimitTheReplicaCountToTheNumberOfClusterMembers() throws Exception {
    var free = OwnAddress.choose().free(4);
    var addresses = Map.of("n1", free.get(0), "n2", free.get(1), "n3", free.get(2));
    for (String name : addresses.keySet()) {
      nodes.add(
          HoldfastNode.builder()
              .data(folder.resolve(name))
              .node(name)
              .cluster(addresses)
              .newCluster()
              .listen(0)
              .start());
    }
    for (HoldfastNode node : nodes) {
      expect(node, "STREAM.CREATE.KV_A", bucket(3), "\"num_replicas\":3");
      expect(node, "STREAM.UPDATE.KV_A", bucket(4), "\"err_code\":10005");
      expect(node, "CONSUMER.CREATE.KV_A", consumer(3), "\"num_replicas\":3");
      expect(node, "CONSUMER.CREATE.KV_A", consumer(4), "\"err_code\":10126");
    }

    HoldfastNode node = nodes.get(0);
    var cluster = node.cluster().orElseThrow();
    String fourth = free.get(3).getHostString() + ":" + free.get(3).getPort();
    Eventually.once(
        TIMEOUT, UnavailableException.class, () -> Waiting.on(cluster.add("n4", fourth)));
    expect(node, "STREAM.UPDATE.KV_A", bucket(4), "\"num_replicas\":4");

    Eventually.once(
        TIMEOUT,
        UnavailableException.class,
        () -> Waiting.on(cluster.remove("n4").thenApply(done -> true)));
    expect(node, "CONSUMER.CREATE.KV_A", consumer(4), "\"err_code\":10126");
    expect(node, "STREAM.UPDATE.KV_A", bucket(4), "\"num_replicas\":4");
  }

  private static String bucket(int replicas) {
    return "{'name':'KV_A','subjects':['$KV.A.>'],'max_msgs_per_subject':1,'num_replicas':%d}"
        .formatted(replicas);
  }

  private static String consumer(int replicas) {
    return "{'stream_name':'KV_A','config':{'ack_policy':'explicit','num_replicas':%d}}"
        .formatted(replicas);
  }

  /** Retries, because the cluster may be electing a leader. */
  private static void expect(HoldfastNode node, String verb, String body, String expected)
      throws Exception {
    byte[] json = body.replace("'", "\"").getBytes(StandardCharsets.UTF_8);
    var client =
        Nats.connect(
            Options.builder()
                .server(node.url().orElseThrow())
                .connectionTimeout(Duration.ofSeconds(20))
                .build());
    try {
      Eventually.until(
          TIMEOUT,
          verb + " answers " + expected,
          () -> {
            var reply = client.request("$JS.API." + verb, json, TIMEOUT);
            return reply != null
                && new String(reply.getData(), StandardCharsets.UTF_8).contains(expected);
          });
    } finally {
      client.close();
    }
  }
}
