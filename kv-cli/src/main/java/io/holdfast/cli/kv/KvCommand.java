package io.holdfast.cli.kv;

import io.holdfast.cli.support.CommandGroup;
import io.holdfast.cli.support.HelpCommand;
import picocli.CommandLine.Command;

/** Groups the commands on buckets and keys. */
@Command(
    name = "kv",
    description = "Work with buckets and keys. These commands never mask secrets.",
    subcommands = {
      AddCommand.class,
      EditCommand.class,
      LsCommand.class,
      InfoCommand.class,
      PutCommand.class,
      GetCommand.class,
      CreateCommand.class,
      UpdateCommand.class,
      DelCommand.class,
      PurgeCommand.class,
      CompactCommand.class,
      WatchCommand.class,
      HistoryCommand.class,
      RmCommand.class,
      CopyCommand.class,
      HelpCommand.class,
    })
public final class KvCommand extends CommandGroup {}
