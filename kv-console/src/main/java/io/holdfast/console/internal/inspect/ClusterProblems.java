package io.holdfast.console.internal.inspect;

import io.holdfast.console.internal.inspect.Problem.Kind;
import io.holdfast.kv.cluster.ClusterStatus;
import io.holdfast.kv.cluster.ClusterStatus.NodeStatus;
import io.holdfast.kv.cluster.ClusterStatus.Role;
import io.holdfast.kv.internal.cluster.NodeFinding;
import io.holdfast.kv.internal.text.DurationText;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Finds the problems of the nodes, and the lock delay after a restore. */
final class ClusterProblems {
  /** Nodes answer at slightly different times, so a busy cluster always shows some lag. */
  private static final long MAX_LAG_ENTRIES = 5_000;

  private ClusterProblems() {}

  static List<Problem> of(ClusterStatus status) {
    var problems = new ArrayList<Problem>();
    boolean standalone = status.cluster().isEmpty();
    String check = standalone ? "holdfast status" : "holdfast cluster status";
    var releases = new TreeMap<String, String>();
    NodeStatus leader = status.leader().orElse(null);
    if (leader == null) {
      problems.add(
          problem(
              Kind.NO_LEADER,
              "",
              "The cluster has no leader: reads and writes fail",
              "Start or reconnect a majority of the nodes, and check",
              check));
    }
    for (NodeStatus node : status.nodes()) {
      String name = node.name();
      if (node.role() == Role.JOINING || node.role() == Role.LEAVING) {
        boolean joining = node.role() == Role.JOINING;
        problems.add(
            problem(
                Kind.NODE_CHANGING,
                name,
                "Node " + name + (joining ? " is joining and cannot vote yet" : " is leaving"),
                joining ? "Start it and let it catch up, and check" : "Wait, and check",
                check));
      } else if (!node.answers()) {
        problems.add(
            problem(
                Kind.NODE_DOWN,
                name,
                "Node " + name + " is unreachable at " + node.address(),
                "Restart or reconnect it, after 'holdfast cluster heal %s' if it has lost its data, and check"
                    .formatted(name),
                check));
      } else if (leader != null && !node.ready()) {
        problems.add(
            problem(
                Kind.NODE_NOT_READY,
                name,
                "Node "
                    + name
                    + (standalone
                        ? " refuses writes: its disk is full or has failed"
                        : " is not ready: it is catching up, it cannot reach the leader, or its disk is full"),
                (standalone ? "Free" : "Let it catch up, free")
                    + " disk space, or see its log for another cause, and check",
                check));
      }
      if (leader != null
          && node.answers()
          && node.role() == Role.FOLLOWER
          && leader.applied() - node.applied() > MAX_LAG_ENTRIES) {
        problems.add(
            problem(
                Kind.NODE_LAGGING,
                name,
                "Node " + name + " is " + (leader.applied() - node.applied()) + " entries behind",
                "Examine its disk and network, and check",
                check));
      }
      if (!node.release().isEmpty()) {
        releases.merge(node.release(), name, (some, more) -> some + ", " + more);
      }
      if (node.slowDisk()) {
        problems.add(
            problem(
                Kind.NODE_SLOW_DISK,
                name,
                "Node " + name + " has a slow disk: the syncs of its log are delayed",
                "Examine the disk and what else uses it, and check",
                check));
      }
    }
    if (releases.size() > 1) {
      problems.add(
          problem(
              Kind.MIXED_RELEASES,
              "",
              releases.entrySet().stream()
                  .map(each -> each.getKey() + " on " + each.getValue())
                  .collect(Collectors.joining("; ", "The nodes run different releases: ", "")),
              "Finish the upgrade one node at a time, and check",
              check));
    }
    return problems;
  }

  static Problem ofOtherCluster(NodeFinding finding) {
    return problem(
        Kind.OTHER_CLUSTER,
        finding.node(),
        "Node %s is in contact with another cluster: %s".formatted(finding.node(), finding.text()),
        "Both may grant the same lock. Stop the nodes of the cluster that you do not want, keep their"
            + " directories, and heal them from the other. To compare the clusters, run on each",
        "holdfast cluster status");
  }

  static Problem ofConflictingStores(List<String> servers) {
    return problem(
        Kind.OTHER_CLUSTER,
        "",
        "The URLs lead to different stores: " + String.join(", ", servers),
        "Each may grant the same lock. Keep only one store's addresses in the clients' URLs and DNS"
            + " records. To compare the stores, run on each",
        "holdfast kv ls");
  }

  static Problem ofLockDelay(String bucket, Duration left) {
    return new Problem(
        Kind.LOCK_DELAY,
        bucket,
        "",
        "The store was restored, and %s for another %s, so that earlier holders stop first"
            .formatted(
                bucket.isEmpty() ? "grants no locks" : "rejects owned keys in this bucket",
                DurationText.display(left)),
        "If they have all stopped, 'recover --lock-delay' can shorten it; otherwise wait, and check",
        "holdfast status",
        Map.of("view", "cluster"));
  }

  private static Problem problem(
      Kind kind, String node, String summary, String remedy, String command) {
    return new Problem(kind, "", node, summary, remedy, command, Map.of("view", "cluster"));
  }
}
