package io.holdfast.cli.job;

import io.holdfast.schedule.Jobs;
import io.holdfast.schedule.internal.model.JobReport;
import picocli.CommandLine.Command;

/** Shows the last runs of a job. */
@Command(
    name = "status",
    description = "Show a job's schedule, next tick and recent runs, newest first.")
final class StatusCommand extends NamedJobCommand {
  @Override
  void with(Jobs jobs, JobReport job) {
    print(RunFormat.lines(job), RunFormat.fields(job));
  }
}
