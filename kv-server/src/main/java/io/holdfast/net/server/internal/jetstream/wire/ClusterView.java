package io.holdfast.net.server.internal.jetstream.wire;

import io.holdfast.kv.cluster.ClusterStatus;
import io.holdfast.kv.internal.cluster.ClusterLink;
import io.holdfast.net.access.Permissions;
import io.holdfast.net.server.internal.access.AuditLog;
import io.holdfast.net.server.internal.access.ExtensionAuthorizer;
import io.holdfast.net.server.internal.connection.Request;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Presents the Raft group as the cluster of every stream. A standalone server is its own leader.
 * Thread-safe.
 */
public final class ClusterView {
  private static final String TRANSFER = "$HOLDFAST.API.CLUSTER.TRANSFER";

  /** What the last status said about a node. */
  private record Replica(boolean online, long lag, long seenNanos) {}

  private final @Nullable ClusterLink link;
  private final String name;
  private final Replica unknown = new Replica(false, 0, System.nanoTime());
  private volatile Map<String, Replica> replicas = Map.of();
  private volatile long previousIndex;

  /** Creates the view; {@code link} is null for a standalone server. */
  public ClusterView(@Nullable ClusterLink link, String name) {
    this.link = link;
    this.name = name;
  }

  public @Nullable ClusterLink link() {
    return link;
  }

  public String self() {
    return link == null ? "" : link.self();
  }

  public String leader() {
    return link == null ? "" : link.leader();
  }

  public boolean isLeader() {
    return self().equals(leader());
  }

  /**
   * Records a status. Lag is measured against the previous one, so that writes in flight do not
   * count.
   */
  public void update(ClusterStatus status) {
    var next = new HashMap<String, Replica>();
    for (ClusterStatus.NodeStatus node : status.nodes()) {
      Replica before = replica(node.name());
      next.put(
          node.name(),
          node.answers()
              ? new Replica(true, Math.max(0, previousIndex - node.applied()), System.nanoTime())
              : new Replica(false, before.lag(), before.seenNanos()));
    }
    previousIndex = status.leader().map(ClusterStatus.NodeStatus::applied).orElse(previousIndex);
    replicas = Map.copyOf(next);
  }

  private Replica replica(String node) {
    return replicas.getOrDefault(node, unknown);
  }

  /** Returns whether this is a cluster with the given name. */
  public boolean isNamed(String cluster) {
    return link != null && name.equals(cluster);
  }

  /**
   * Adds the {@code cluster} field to the info of a stream or consumer, which is {@code replicated}
   * or on this node only.
   */
  public Map<String, Object> describe(Map<String, Object> info, boolean replicated) {
    if (link != null) {
      String leader = replicated ? leader() : self();
      Map<String, Object> json = new LinkedHashMap<>();
      json.put("name", name);
      if (!leader.isEmpty()) {
        json.put("leader", leader);
      }
      if (replicated) {
        json.put("replicas", followers(link, leader).map(this::json).toList());
      }
      info.put("cluster", json);
    }
    return info;
  }

  private static Stream<String> followers(ClusterLink link, String leader) {
    return Stream.concat(Stream.of(link.self()), link.peers().stream())
        .filter(node -> !node.equals(leader))
        .sorted();
  }

  private Map<String, Object> json(String node) {
    Replica replica = replica(node);
    return Map.of(
        "name",
        node,
        "current",
        replica.online() && replica.lag() == 0,
        "offline",
        !replica.online(),
        "active",
        System.nanoTime() - replica.seenNanos(),
        "lag",
        replica.lag());
  }

  /**
   * Transfers leadership. That affects every bucket, so it needs the same grant as {@code cluster
   * transfer}.
   */
  public CompletionStage<Map<String, Object>> stepDown(ApiRequest request, StoreReads reads) {
    ClusterLink cluster = link;
    if (cluster == null) {
      throw new ApiError(503, 10010, "JetStream clustering support required");
    }
    Request origin = request.origin();
    Permissions user = origin.permissions();
    if (!user.isAll()
        && !(user.mayPublish(TRANSFER)
            && new ExtensionAuthorizer(user, TRANSFER, "").hasClusterGrant())) {
      AuditLog.denied(origin.client(), "leader step-down");
      throw new ApiError(
          403,
          20014,
          "a step-down moves the leader of all buckets: a restricted user needs '"
              + TRANSFER
              + "' in its allow list");
    }
    String preferred = request.body().objectOrEmpty("placement").textOrEmpty("preferred");
    return reads
        .bucket(request.stream(), bucket -> successor(cluster, preferred))
        .thenCompose(node -> {
          AuditLog.action(origin.client(), "requested a leader step-down to node " + node);
          return cluster.control().transfer(node);
        })
        .thenApply(done -> Map.of("success", true));
  }

  private String successor(ClusterLink cluster, String preferred) {
    return followers(cluster, leader())
        .filter(node -> preferred.isEmpty() ? replica(node).online() : node.equals(preferred))
        .min(Comparator.comparingLong(node -> replica(node).lag()))
        .orElseThrow(() ->
            new ApiError(
                400, 10005, "no suitable peers for placement, no such follower is online"));
  }
}
