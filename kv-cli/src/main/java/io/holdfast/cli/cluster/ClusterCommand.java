package io.holdfast.cli.cluster;

import io.holdfast.cli.cluster.init.AddAppCommand;
import io.holdfast.cli.cluster.init.AddNodeCommand;
import io.holdfast.cli.cluster.init.InitCommand;
import io.holdfast.cli.cluster.init.PasswordCommand;
import io.holdfast.cli.cluster.init.RenewCommand;
import io.holdfast.cli.cluster.local.KillCommand;
import io.holdfast.cli.cluster.local.RestartCommand;
import io.holdfast.cli.cluster.local.StartCommand;
import io.holdfast.cli.cluster.local.StopCommand;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** Shows and changes a cluster. */
@Command(
    name = "cluster",
    mixinStandardHelpOptions = true,
    description = {
      "Inspect and change a cluster's membership through any of its nodes.",
      "With --dir, write and maintain a secured cluster's files, or run a trial cluster on this machine."
    },
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      InitCommand.class,
      RenewCommand.class,
      AddAppCommand.class,
      PasswordCommand.class,
      AddNodeCommand.class,
      StatusCommand.class,
      AddCommand.class,
      HealCommand.class,
      RemoveCommand.class,
      TransferCommand.class,
      StartCommand.class,
      StopCommand.class,
      RestartCommand.class,
      KillCommand.class,
    })
public final class ClusterCommand implements Runnable {
  @Spec private CommandSpec spec;

  private ClusterCommand() {}

  @Override
  public void run() {
    throw new CommandLine.ParameterException(
        spec.commandLine(), "holdfast cluster needs a command");
  }
}
