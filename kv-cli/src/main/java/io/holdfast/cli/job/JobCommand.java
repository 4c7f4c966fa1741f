package io.holdfast.cli.job;

import io.holdfast.cli.support.CommandGroup;
import io.holdfast.cli.support.HelpCommand;
import picocli.CommandLine.Command;

/** Groups the commands for scheduled jobs. */
@Command(
    name = "job",
    description = "Inspect, trigger, retry, pause, resume and forget scheduled jobs.",
    subcommands = {
      LsCommand.class,
      StatusCommand.class,
      TriggerCommand.class,
      RetryCommand.class,
      PauseCommand.class,
      ResumeCommand.class,
      RmCommand.class,
      HelpCommand.class,
    })
public final class JobCommand extends CommandGroup {}
