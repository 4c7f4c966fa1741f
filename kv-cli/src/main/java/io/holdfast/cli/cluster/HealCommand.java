package io.holdfast.cli.cluster;

import io.holdfast.cli.support.ExitCode;
import io.holdfast.cli.support.Json;
import io.holdfast.kv.cluster.ClusterControl;
import io.holdfast.net.remote.internal.ClusterClient;
import java.io.PrintWriter;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import picocli.CommandLine.Command;

/** Replaces a lost node. */
@Command(
    name = "heal",
    description =
        "Replace a node whose data directory is lost or damaged, and print the join token"
            + " for its replacement.",
    footer = {
      "%nStop the node and move its directory aside, then start it with --join TOKEN, or with"
          + " --new-cluster and the list of all nodes, to copy the data from the leader."
          + " The old directory can never vote again."
    })
final class HealCommand extends JoinTokenCommand {
  @Override
  CompletionStage<String> request(ClusterControl cluster) {
    return cluster.heal(node());
  }

  /** A node's usual command line may list only itself, or addresses that are no longer in use. */
  @Override
  int exitCode(String token, ClusterClient cluster, PrintWriter err) {
    String command = "holdfast server --node " + node() + " --join " + token;
    if (json()) {
      err.println(Json.line(Map.of("command", command)));
    } else {
      err.println(
          "Start the node on an empty directory. If its usual command has --new-cluster and lists"
              + " all nodes, as on Kubernetes, it rejoins unchanged.");
      err.println(
          "Otherwise use this command. Add the node's other options, but not --new-cluster:");
      err.println("  " + command);
    }
    err.flush();
    return ExitCode.DONE;
  }
}
