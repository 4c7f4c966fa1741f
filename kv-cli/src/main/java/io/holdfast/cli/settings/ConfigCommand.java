package io.holdfast.cli.settings;

import io.holdfast.cli.support.HelpCommand;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** Groups the commands on live configuration. */
@Command(
    name = "config",
    mixinStandardHelpOptions = true,
    description = {
      "Read and atomically change the live configuration in a bucket.",
      "Each change prints a diff. Values of keys that look like secrets, such as"
          + " 'db.password', are masked."
    },
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      GetCommand.class,
      SetCommand.class,
      ImportCommand.class,
      DiffCommand.class,
      HistoryCommand.class,
      RollBackCommand.class,
      WatchCommand.class,
      StatusCommand.class,
      StageCommand.class,
      PromoteCommand.class,
      DropCommand.class,
      HelpCommand.class,
    })
public final class ConfigCommand implements Runnable {
  @Spec private CommandSpec spec;

  @Override
  public void run() {
    throw new CommandLine.ParameterException(spec.commandLine(), "config needs a command");
  }
}
