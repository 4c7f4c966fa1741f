package io.holdfast.cli.cluster;

import io.holdfast.kv.cluster.ClusterControl;
import java.io.PrintWriter;
import java.util.concurrent.CompletionStage;
import picocli.CommandLine.Command;

/** Transfers Raft leadership to a node. */
@Command(name = "transfer", description = "Transfer leadership to a node.")
final class TransferCommand extends NodeCommand<Void> {
  @Override
  CompletionStage<Void> request(ClusterControl cluster) {
    return cluster.transfer(node());
  }

  @Override
  void print(Void done, PrintWriter out) {
    if (json()) {
      printJson("asked", true, out);
    }
  }
}
