package io.holdfast.cli.cluster.local;

import io.holdfast.cli.support.DurationConverter;
import io.holdfast.cli.support.ExitCode;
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
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Stops nodes of a cluster on this machine and starts them again. */
@Command(
    name = "restart",
    description = {
      "Restart nodes of a local cluster.",
      "Nodes restart one at a time, so the cluster stays available. Stopped nodes are"
          + " started first, together."
    },
    footer = "%nExits with 3 if a node is not ready in time, or 7 if a node exits.")
public final class RestartCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private DirectoryOption where = new DirectoryOption();

  @Parameters(paramLabel = "NODE", arity = "0..*", description = "Nodes to restart (default: all).")
  private List<String> names = List.of();

  @Option(
      names = "--join",
      paramLabel = "TOKEN",
      description = "Rejoin one node with an empty directory, using the token from 'cluster heal'.")
  private @Nullable String token;

  @Option(
      names = "--wait",
      paramLabel = "DURATION",
      converter = DurationConverter.class,
      defaultValue = "60s",
      description = "How long to wait for each node to become ready (default: ${DEFAULT-VALUE}).")
  private Duration wait = Duration.ofSeconds(60);

  private RestartCommand() {}

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (token != null && names.size() != 1) {
      throw new InvalidArgumentException("--join requires exactly one node name");
    }
    var view = new NodePrinter(spec.commandLine().getOut(), where.json());
    try (var cluster = LocalCluster.open(where.directory())) {
      List<LocalNode> some = cluster.named(names);
      List<LocalNode> started = token == null ? cluster.startStopped(some, wait) : List.of();
      for (LocalNode node : some) {
        if (!started.contains(node)) {
          cluster.restart(node, token, wait);
        }
        view.serving(node);
      }
    }
    return ExitCode.DONE;
  }
}
