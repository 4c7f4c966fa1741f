package io.holdfast.cli.cluster;

import io.holdfast.cli.support.Confirmation;
import io.holdfast.kv.cluster.ClusterControl;
import java.io.PrintWriter;
import java.util.concurrent.CompletionStage;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Removes a node. */
@Command(
    name = "remove",
    description = {
      "Remove a node from the cluster. "
          + "Send this to another node. Fails if no reachable majority would remain, or while another node is leaving.",
      "The node may be down. If it is running, stop it only after this command has returned."
    })
final class RemoveCommand extends NodeCommand<Void> {
  @Mixin private Confirmation confirmation = new Confirmation();

  @Override
  CompletionStage<Void> request(ClusterControl cluster) {
    confirmation.ask("Remove node '" + node() + "'? It can rejoin only with an empty directory.");
    return cluster.remove(node());
  }

  @Override
  void print(Void done, PrintWriter out) {
    if (json()) {
      printJson("removed", true, out);
    }
  }
}
