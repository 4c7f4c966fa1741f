package io.holdfast.cli.job;

import io.holdfast.schedule.JobStatus;
import io.holdfast.schedule.Jobs;
import picocli.CommandLine.Command;

/** Lists the jobs of a fleet. */
@Command(
    name = "ls",
    aliases = "list",
    mixinStandardHelpOptions = true,
    description = "List the registered jobs and their latest runs.")
final class LsCommand extends FleetCommand {
  @Override
  void with(Jobs jobs) throws InterruptedException {
    for (JobStatus job : jobs.statuses()) {
      print(RunFormat.line(job), RunFormat.fields(job));
    }
  }
}
