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

/** Kills nodes of a cluster on this machine. */
@Command(
    name = "kill",
    description = "Send SIGKILL to nodes of a local cluster, to test failover.",
    footer = "%nExits with 3 if a node is not running.")
public final class KillCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private DirectoryOption where = new DirectoryOption();

  @Parameters(paramLabel = "NODE", arity = "1..*", description = "Nodes to kill.")
  private List<String> names = List.of();

  private KillCommand() {}

  @Override
  public Integer call() throws IOException, InterruptedException {
    var view = new NodePrinter(spec.commandLine().getOut(), where.json());
    try (var cluster = LocalCluster.open(where.directory())) {
      for (LocalNode node : cluster.named(names)) {
        cluster.kill(node);
        view.ended(node, "killed");
      }
    }
    return ExitCode.DONE;
  }
}
