package io.holdfast.cli.cluster.local;

import io.holdfast.cli.support.ExitCode;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Stops nodes of a cluster on this machine. */
@Command(
    name = "stop",
    description =
        "Stop nodes of a local cluster and keep their data. Succeeds if they are already stopped.")
public final class StopCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private DirectoryOption where = new DirectoryOption();

  @Parameters(paramLabel = "NODE", arity = "0..*", description = "Nodes to stop (default: all).")
  private List<String> names = List.of();

  private StopCommand() {}

  @Override
  public Integer call() throws IOException, InterruptedException {
    var view = new NodePrinter(spec.commandLine().getOut(), where.json());
    try (var cluster = LocalCluster.open(where.directory())) {
      for (LocalNode node : cluster.stop(cluster.named(names))) {
        view.ended(node, "stopped");
      }
    }
    return ExitCode.DONE;
  }
}
