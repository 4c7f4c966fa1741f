package io.holdfast.cli.job;

import io.holdfast.schedule.Jobs;
import io.holdfast.schedule.internal.model.JobReport;
import picocli.CommandLine.Command;

/** Pauses a job in all processes. */
@Command(
    name = "pause",
    description = "Pause a job in all processes until 'resume'. An active run continues.")
final class PauseCommand extends NamedJobCommand {
  @Override
  void with(Jobs jobs, JobReport job) throws InterruptedException {
    jobs.pause(job.name());
    printDone(job, "is paused", "paused", true);
  }
}
