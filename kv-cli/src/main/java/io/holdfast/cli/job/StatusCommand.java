package io.holdfast.cli.job;

import io.holdfast.schedule.Jobs;
import picocli.CommandLine.Command;

/** Shows the last runs of a job. */
@Command(
    name = "status",
    mixinStandardHelpOptions = true,
    description = "Show whether a job is paused, and its recent runs, newest first.")
final class StatusCommand extends NamedJobCommand {
  @Override
  void with(Jobs jobs) throws InterruptedException {
    var job = jobs.status(name());
    print(RunFormat.lines(job), RunFormat.fields(job));
  }
}
