package io.holdfast.node;

import io.holdfast.kv.cluster.ClusterControl;
import io.holdfast.kv.cluster.ClusterStatus;
import io.holdfast.kv.cluster.ClusterStatus.NodeStatus;
import io.holdfast.kv.cluster.ClusterStatus.Role;
import io.holdfast.kv.time.Scheduler;
import io.holdfast.net.server.NatsServer;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Advertises the client addresses of reachable nodes in {@code INFO} {@code connect_urls}, for
 * failover. The leader comes first, so that clients learn of leader changes. Polls until the
 * scheduler closes. Thread-safe.
 */
final class PeerAdvertiser {
  private static final Logger log = LoggerFactory.getLogger(PeerAdvertiser.class);
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

  private final ClusterControl cluster;
  private final Scheduler scheduler;
  private List<String> advertised = List.of();
  private volatile String leader = "";

  PeerAdvertiser(ClusterControl cluster, Scheduler scheduler) {
    this.cluster = cluster;
    this.scheduler = scheduler;
  }

  /**
   * Starts polling.
   *
   * @param own the client address of {@code server}
   */
  void start(NatsServer server, String own) {
    scheduler.execute(() -> poll(server, own));
  }

  /** Returns the leader's client address, or an empty string if it is this node or unknown. */
  String leader() {
    return leader;
  }

  private void poll(NatsServer server, String own) {
    var unused =
        status()
            .thenAccept(status -> advertise(status, server, own))
            .whenComplete(
                (advertised, failure) -> {
                  if (failure != null) {
                    log.debug("Could not discover the client addresses of other nodes", failure);
                  }
                  var unusedPause = scheduler.schedule(POLL_INTERVAL, () -> poll(server, own));
                });
  }

  private CompletableFuture<ClusterStatus> status() {
    try {
      return cluster.status();
    } catch (RuntimeException closing) {
      return CompletableFuture.failedFuture(closing);
    }
  }

  private void advertise(ClusterStatus status, NatsServer server, String own) {
    List<String> now =
        status.nodes().stream()
            .filter(node -> !node.clients().isEmpty())
            .sorted(Comparator.comparing(node -> node.role() != Role.LEADER))
            .map(NodeStatus::clients)
            .toList();
    String leads =
        status.nodes().stream()
            .filter(node -> node.role() == Role.LEADER && !node.clients().equals(own))
            .map(NodeStatus::clients)
            .findFirst()
            .orElse("");
    if (!now.equals(advertised) || !leads.equals(leader)) {
      advertised = now;
      leader = leads;
      server.advertise(now);
    }
  }
}
