package io.holdfast.cli.job;

import io.holdfast.schedule.Jobs;
import picocli.CommandLine.Command;

/** Pauses a job in all processes. */
@Command(
    name = "pause",
    mixinStandardHelpOptions = true,
    description = "Pause a job in all processes until 'resume'. An active run continues.")
final class PauseCommand extends NamedJobCommand {
  @Override
  void with(Jobs jobs) throws InterruptedException {
    jobs.pause(name());
    printDone("is paused", "paused", true);
  }
}
