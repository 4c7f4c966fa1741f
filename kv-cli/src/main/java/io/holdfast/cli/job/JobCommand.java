package io.holdfast.cli.job;

import io.holdfast.cli.support.HelpCommand;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** Groups the commands for scheduled jobs. */
@Command(
    name = "job",
    mixinStandardHelpOptions = true,
    description = "Inspect, trigger, pause, resume and forget scheduled jobs.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      LsCommand.class,
      StatusCommand.class,
      TriggerCommand.class,
      PauseCommand.class,
      ResumeCommand.class,
      RmCommand.class,
      HelpCommand.class,
    })
public final class JobCommand implements Runnable {
  @Spec private CommandSpec spec;

  @Override
  public void run() {
    throw new CommandLine.ParameterException(spec.commandLine(), "job needs a command");
  }
}
