package io.holdfast.cli.lease;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The parent of the lease commands. */
@Command(
    name = "lease",
    mixinStandardHelpOptions = true,
    description = "Inspect leases and the keys attached to them.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = LsCommand.class)
public final class LeaseCommand implements Runnable {
  @Spec private CommandSpec spec;

  @Override
  public void run() {
    throw new ParameterException(spec.commandLine(), "holdfast lease needs a command");
  }
}
