package io.holdfast.cli.cluster;

import io.holdfast.kv.AlreadyExistsException;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.cluster.ClusterControl;
import io.holdfast.kv.internal.ServerMessages;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Adds a node. */
@Command(
    name = "add",
    description =
        "Add a node to the cluster and print its join token. "
            + "Exits with 1 if it exists; 'cluster heal' replaces a lost token.",
    footer = {
      "%nStart the node on an empty directory with 'holdfast server --data DIR --node NODE --join"
          + " TOKEN'. It catches up from the leader before it can vote. A two-node cluster"
          + " tolerates no failure, so grow from one node to three."
    })
final class AddCommand extends JoinTokenCommand {
  @Parameters(
      index = "1",
      paramLabel = "HOST:PORT",
      description = "Address on which the node listens for other nodes.")
  private String address;

  @Override
  CompletionStage<String> request(ClusterControl cluster) {
    return cluster.add(node(), address).exceptionallyCompose(AddCommand::classify);
  }

  /** The protocol has one error code for every refused membership change. */
  private static CompletionStage<String> classify(Throwable failure) {
    String message = String.valueOf(Waiting.causeOf(failure).getMessage());
    return CompletableFuture.failedStage(
        message.contains(ServerMessages.NODE_EXISTS)
            ? new AlreadyExistsException(message)
            : failure);
  }
}
