package io.holdfast.cli.cluster;

import io.holdfast.cli.support.ClientOptions;
import io.holdfast.cli.support.ExitCode;
import io.holdfast.cli.support.Fields;
import io.holdfast.cli.support.Json;
import io.holdfast.cli.support.Table;
import io.holdfast.cli.support.TerminalText;
import io.holdfast.console.internal.inspect.Problem;
import io.holdfast.console.internal.inspect.Problems;
import io.holdfast.console.internal.inspect.RestartProblems;
import io.holdfast.console.internal.inspect.UnreachableLeader;
import io.holdfast.kv.NotFoundException;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.cluster.ClusterControl;
import io.holdfast.kv.cluster.ClusterStatus;
import io.holdfast.kv.cluster.ClusterStatus.NodeStatus;
import io.holdfast.kv.internal.cluster.NodeCredentials;
import io.holdfast.kv.internal.cluster.NodeFinding;
import io.holdfast.kv.internal.cluster.RestartReport;
import io.holdfast.kv.time.ThreadScheduler;
import io.holdfast.net.remote.internal.ClusterClient;
import java.io.PrintWriter;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Shows the role and progress of each node. */
@Command(name = "status", description = "Show each node's role and whether it is reachable.")
final class StatusCommand extends AdminCommand<ClusterStatus> {
  private static final Table NODES = new Table(" ", 16, 24, 9);
  private static final int MAX_REQUESTS = 3;

  @Option(
      names = "--check",
      description =
          "Check that any one node can be restarted. Exit with 1 if a node is unreachable, not"
              + " ready, joining or leaving, cannot reach another, refuses its files or is in"
              + " contact with another cluster, or if the URLs lead to different stores; or"
              + " with 3 if there is no leader.")
  private boolean check;

  private CompletionStage<List<String>> stores = CompletableFuture.completedFuture(List.of());

  @Override
  ClusterClient connect(ClientOptions options, ThreadScheduler scheduler)
      throws InterruptedException {
    return options.anyCluster(scheduler);
  }

  @Override
  ClusterStatus await(ClusterClient cluster) throws InterruptedException {
    if (check) {
      stores = cluster.conflictingStores();
    }
    try {
      return super.await(cluster);
    } catch (NotFoundException standalone) {
      List<String> others = otherClusters(List.of());
      throw others.isEmpty() ? standalone : new NotFoundException(joined("", others), standalone);
    }
  }

  @Override
  CompletionStage<ClusterStatus> request(ClusterControl cluster) {
    return cluster.status();
  }

  @Override
  void print(ClusterStatus status, PrintWriter out) {
    if (json()) {
      out.println(Json.line(fields(status)));
    } else {
      out.printf(
          "cluster %s, term %s, membership version %s%n",
          status.cluster(), status.term(), status.version());
      for (NodeStatus node : status.nodes()) {
        out.println(
            NODES.row(
                node.name(),
                node.address(),
                role(node),
                node.answers() ? details(node) : "no answer"));
      }
    }
    out.flush();
  }

  @Override
  int exitCode(ClusterStatus status, ClusterClient cluster, PrintWriter err)
      throws InterruptedException {
    if (!check) {
      return ExitCode.DONE;
    }
    List<NodeFinding> findings = Waiting.on(cluster.findings());
    List<String> others = otherClusters(findings);
    if (status.leader().isEmpty()) {
      String cause =
          UnreachableLeader.of(status, findings)
              .map(problem -> problem.summary() + ": check the network between the nodes")
              .orElse("the cluster has no leader: start or reconnect a majority of its nodes");
      throw new UnavailableException(joined(cause, others));
    }
    String problems =
        status.nodes().stream()
            .filter(node -> !node.ready() || isChanging(node))
            .map(node -> node.name() + " is " + problem(node))
            .collect(Collectors.joining(", "));
    if (problems.isEmpty()) {
      problems = restartProblems(status, cluster, err);
    }
    problems = joined(problems, others);
    if (problems.isEmpty()) {
      return ExitCode.DONE;
    }
    String error = "the cluster is degraded: " + problems;
    err.println(
        json()
            ? Json.line(Map.of("error", error, "exit_code", ExitCode.REFUSED))
            : TerminalText.line("holdfast: " + error));
    return ExitCode.REFUSED;
  }

  private List<String> otherClusters(List<NodeFinding> findings) throws InterruptedException {
    var found = new Problems();
    found.checkFindings(findings);
    found.checkStores(Waiting.on(stores));
    return found.list().stream().map(Problem::summary).toList();
  }

  private static String joined(String first, List<String> more) {
    return Stream.concat(Stream.of(first), more.stream())
        .filter(text -> !text.isEmpty())
        .collect(Collectors.joining("; "));
  }

  private String restartProblems(ClusterStatus status, ClusterClient cluster, PrintWriter err)
      throws InterruptedException {
    var credentials = cluster.credentials();
    var problems = new ArrayList<String>();
    List<RestartReport> reports = restartReports(cluster);
    RestartProblems.of(status, reports).forEach(problem -> problems.add(problem.summary()));
    for (String files : RestartProblems.unchecked(reports)) {
      String warning = "could not check " + files;
      err.println(
          json()
              ? Json.line(Map.of("warning", warning))
              : TerminalText.line("warning: " + warning));
    }
    for (NodeCredentials node : Waiting.on(credentials)) {
      Instant end = node.certificateEnd();
      if (end != null && end.isBefore(Instant.now())) {
        problems.add("The certificate of " + node.node() + " has expired");
      }
    }
    return String.join("; ", problems);
  }

  /** Asks again, so that a typing error is also found by a node that is slow to read its files. */
  private static List<RestartReport> restartReports(ClusterClient cluster)
      throws InterruptedException {
    for (int request = 1; ; request++) {
      List<RestartReport> reports = Waiting.on(cluster.restartReports());
      if (request == MAX_REQUESTS
          || reports.stream().noneMatch(each -> each.refusal().equals(RestartReport.UNFINISHED))) {
        return reports;
      }
    }
  }

  private static boolean isChanging(NodeStatus node) {
    return node.role() == ClusterStatus.Role.JOINING || node.role() == ClusterStatus.Role.LEAVING;
  }

  private static String problem(NodeStatus node) {
    if (!node.answers()) {
      return "unreachable";
    }
    return isChanging(node)
        ? role(node)
        : "not ready (it cannot reach the leader, is still catching up, or its disk is full)";
  }

  private static String details(NodeStatus node) {
    String clients = node.clients().isEmpty() ? "" : ", clients at " + node.clients();
    return "applied %s, release %s%s%s%s"
        .formatted(
            node.applied(),
            node.release(),
            clients,
            node.ready() ? "" : ", not ready",
            node.slowDisk() ? ", slow disk" : "");
  }

  private static String role(NodeStatus node) {
    return node.role().name().toLowerCase(Locale.ROOT);
  }

  private static Map<String, Object> fields(ClusterStatus status) {
    return Fields.of("cluster", status.cluster())
        .and("term", status.term())
        .and("version", status.version())
        .and("nodes", status.nodes().stream().map(StatusCommand::fields).toList());
  }

  private static Map<String, Object> fields(NodeStatus node) {
    return Fields.of("name", node.name())
        .and("number", node.number())
        .and("incarnation", node.incarnation())
        .and("address", node.address())
        .and("role", role(node))
        .and("answers", node.answers())
        .and("ready", node.ready())
        .and("slow_disk", node.slowDisk())
        .and("applied", node.applied())
        .and("release", node.release())
        .and("clients", node.clients());
  }
}
