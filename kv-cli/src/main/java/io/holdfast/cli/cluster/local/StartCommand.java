package io.holdfast.cli.cluster.local;

import io.holdfast.cli.support.DurationConverter;
import io.holdfast.cli.support.ExitCode;
import io.holdfast.cli.support.Limits;
import io.holdfast.kv.InvalidArgumentException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Starts a cluster on this machine. */
@Command(
    name = "start",
    description = {
      "Start a trial cluster on this machine, with one server process per node, on loopback.",
      "Returns when all nodes are ready. They run in the background until 'holdfast cluster stop'."
    },
    footer = {
      "%nThe nodes and ports are saved in the directory, so later starts need only --dir.",
      "%nStarts only nodes that are stopped. Exits with 1 if all are already running, 3"
          + " if they are not ready in time, or 7 if a port is in use or a node exits."
    })
public final class StartCommand implements Callable<Integer> {
  private static final int MAX_NODES = 9;
  private static final int DEFAULT_NODES = 3;
  private static final int DEFAULT_PORT = 4222;

  @Spec private CommandSpec spec;
  @Mixin private DirectoryOption where = new DirectoryOption();

  @Option(
      names = "--local",
      paramLabel = "N",
      description = "Number of nodes, 1 to 9 (default: 3), named n1, n2 and so on.")
  private @Nullable Integer count;

  @Option(
      names = "--port",
      paramLabel = "PORT",
      description =
          "Client port of n1; other nodes use the following ports. Peer ports are 2000"
              + " higher and HTTP ports 4000 higher. 0 picks free ports (default: 4222).")
  private @Nullable Integer port;

  @Option(
      names = "--wait",
      paramLabel = "DURATION",
      converter = DurationConverter.class,
      defaultValue = "60s",
      description = "How long to wait for all nodes to become ready (default: ${DEFAULT-VALUE}).")
  private Duration wait = Duration.ofSeconds(60);

  private StartCommand() {}

  @Override
  public Integer call() throws IOException, InterruptedException {
    int nodes = count == null ? DEFAULT_NODES : count;
    Limits.check("--local", nodes, 1, MAX_NODES);
    if (port != null && port != 0) {
      Limits.check("--port", port, 1, NodePorts.largestFirst(nodes));
    }
    try (var cluster = LocalCluster.openOrCreate(where.directory(), () -> layout(nodes))) {
      checkSame(cluster.nodes());
      cluster.start(wait);
      var view = new NodePrinter(spec.commandLine().getOut(), where.json());
      for (LocalNode node : cluster.nodes()) {
        view.serving(node);
      }
      view.urls(cluster.nodes());
      if (cluster.nodes().size() == 2) {
        spec.commandLine()
            .getErr()
            .println(
                "holdfast: a two-node cluster is unavailable if either node fails; use"
                    + " three nodes");
      }
    }
    return ExitCode.DONE;
  }

  private List<NodePorts> layout(int nodes) throws IOException {
    if (port != null && port == 0) {
      return NodePorts.free(nodes);
    }
    return NodePorts.from(port == null ? DEFAULT_PORT : port, nodes);
  }

  /** Rejects options that contradict the existing cluster. */
  private void checkSame(List<LocalNode> nodes) {
    if (count != null && count != nodes.size()) {
      throw new InvalidArgumentException(
          "the cluster in %s has %s nodes, not %s: omit --local or use another directory"
              .formatted(where.directory(), nodes.size(), count));
    }
    int first = nodes.get(0).ports().clients();
    if (port != null && port != 0 && port != first) {
      throw new InvalidArgumentException(
          "the cluster in %s is on port %s, not %s: omit --port or use another directory"
              .formatted(where.directory(), first, port));
    }
  }
}
