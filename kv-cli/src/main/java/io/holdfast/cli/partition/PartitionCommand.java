package io.holdfast.cli.partition;

import io.holdfast.cli.support.CommandGroup;
import io.holdfast.cli.support.HelpCommand;
import picocli.CommandLine.Command;

/** Groups the commands for partitions. */
@Command(
    name = "partition",
    description = "List the owners of partitions, and forget a retired set.",
    subcommands = {LsCommand.class, RmCommand.class, HelpCommand.class})
public final class PartitionCommand extends CommandGroup {}
