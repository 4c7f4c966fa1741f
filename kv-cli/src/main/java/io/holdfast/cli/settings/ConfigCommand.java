package io.holdfast.cli.settings;

import io.holdfast.cli.support.CommandGroup;
import io.holdfast.cli.support.HelpCommand;
import picocli.CommandLine.Command;

/** Groups the commands on live configuration. */
@Command(
    name = "config",
    description = {
      "Read and atomically change the live configuration in a bucket.",
      "Each change prints a diff. Values of keys that look like secrets, such as"
          + " 'db.password', are masked."
    },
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
public final class ConfigCommand extends CommandGroup {}
