package io.holdfast.cli.partition;

import io.holdfast.cli.support.HelpCommand;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** Groups the commands for partitions. */
@Command(
    name = "partition",
    mixinStandardHelpOptions = true,
    description = "List the owners of partitions, and forget a retired set.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {LsCommand.class, RmCommand.class, HelpCommand.class})
public final class PartitionCommand implements Runnable {
  @Spec private CommandSpec spec;

  @Override
  public void run() {
    throw new CommandLine.ParameterException(spec.commandLine(), "partition needs a command");
  }
}
