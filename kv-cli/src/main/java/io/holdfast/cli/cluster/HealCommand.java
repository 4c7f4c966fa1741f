package io.holdfast.cli.cluster;

import io.holdfast.kv.cluster.ClusterControl;
import java.util.concurrent.CompletionStage;
import picocli.CommandLine.Command;

/** Replaces a lost node. */
@Command(
    name = "heal",
    description =
        "Replace a node whose data directory is lost or damaged, and print the join token"
            + " for its replacement.",
    footer = {
      "%nStop the node and move its directory aside, then start it with --new-cluster or"
          + " --join TOKEN to copy the data from the leader."
          + " The old directory can never vote again."
    })
final class HealCommand extends JoinTokenCommand {
  @Override
  CompletionStage<String> request(ClusterControl cluster) {
    return cluster.heal(node());
  }
}
