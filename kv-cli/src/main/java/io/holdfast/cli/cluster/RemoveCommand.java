package io.holdfast.cli.cluster;

import io.holdfast.kv.cluster.ClusterControl;
import java.io.PrintWriter;
import java.util.concurrent.CompletionStage;
import picocli.CommandLine.Command;

/** Removes a node. */
@Command(
    name = "remove",
    mixinStandardHelpOptions = true,
    description = "Remove a node, whether or not it is running.")
final class RemoveCommand extends NodeCommand<Void> {
  @Override
  CompletionStage<Void> request(ClusterControl cluster) {
    return cluster.remove(node());
  }

  @Override
  void print(Void done, PrintWriter out) {
    if (json()) {
      printJson("removed", true, out);
    }
  }
}
