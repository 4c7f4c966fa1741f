package io.holdfast.cli.lease;

import io.holdfast.cli.support.CommandGroup;
import picocli.CommandLine.Command;

/** The parent of the lease commands. */
@Command(
    name = "lease",
    description = "Inspect leases and the keys attached to them.",
    subcommands = LsCommand.class)
public final class LeaseCommand extends CommandGroup {}
