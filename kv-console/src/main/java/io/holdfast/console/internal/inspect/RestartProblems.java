package io.holdfast.console.internal.inspect;

import io.holdfast.console.internal.inspect.Problem.Kind;
import io.holdfast.kv.cluster.ClusterStatus;
import io.holdfast.kv.internal.cluster.RestartReport;
import io.holdfast.kv.internal.cluster.RestartReport.Trust;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Finds what would make the restart of a node unsafe, although every node answers. */
public final class RestartProblems {
  private RestartProblems() {}

  /** Leaves out the nodes that are down, which are a problem of their own. */
  public static List<Problem> of(ClusterStatus status, List<RestartReport> reports) {
    var problems = new ArrayList<Problem>();
    for (RestartReport report : reports) {
      String node = report.node();
      if (status.nodes().stream().noneMatch(each -> each.answers() && each.name().equals(node))) {
        continue;
      }
      if (!report.refusal().isEmpty() && !report.isUnchecked()) {
        problems.add(
            problem(
                Kind.NODE_FILES_REFUSED,
                node,
                "Node %s refuses its files on disk: %s"
                    .formatted(node, Problems.message(report.refusal())),
                "It still uses the earlier files. Correct them before any restart, and check"));
      }
      List<String> cutOff =
          status.nodes().stream()
              .filter(other -> other.answers() && report.unreachable().contains(other.name()))
              .map(ClusterStatus.NodeStatus::name)
              .toList();
      List<String> untrusted =
          reports.stream()
              .filter(other -> !other.equals(report) && !wouldConnect(report, other))
              .map(RestartReport::node)
              .toList();
      if (!untrusted.isEmpty()) {
        problems.add(
            problem(
                Kind.NODE_LINK_BROKEN,
                node,
                "With its certificates on disk, node %s cannot connect to %s"
                    .formatted(node, String.join(", ", untrusted)),
                "Before any restart, make each node trust the CAs of the others, and check"));
      } else if (!cutOff.isEmpty()) {
        problems.add(
            problem(
                Kind.NODE_LINK_BROKEN,
                node,
                "Node %s cannot reach %s".formatted(node, String.join(", ", cutOff)),
                "Before any restart, see its log and the network between them, and check"));
      }
    }
    return problems;
  }

  /** Returns the nodes whose files could not be checked, each with the reason. */
  public static List<String> unchecked(List<RestartReport> reports) {
    return reports.stream()
        .filter(RestartReport::isUnchecked)
        .map(report ->
            "the files of node %s: %s"
                .formatted(
                    report.node(),
                    Problems.message(report.refusal().substring(RestartReport.UNCHECKED.length()))))
        .toList();
  }

  /** A node that reports no certificates is not compared: it may have been unable to read them. */
  private static boolean wouldConnect(RestartReport restarted, RestartReport other) {
    return isUnknown(restarted) || isUnknown(other) || restarted.next().connectsTo(other.now());
  }

  private static boolean isUnknown(RestartReport report) {
    return report.now().equals(Trust.NONE) && report.next().equals(Trust.NONE);
  }

  private static Problem problem(Kind kind, String node, String summary, String remedy) {
    return new Problem(
        kind, "", node, summary, remedy, "holdfast status", Map.of("view", "cluster"));
  }
}
