package io.holdfast.cli.job;

import io.holdfast.schedule.Jobs;
import io.holdfast.schedule.internal.model.JobReport;
import picocli.CommandLine.Command;

/** Requests a manual run of a job. */
@Command(
    name = "trigger",
    description = {
      "Run a job once, as soon as it is idle, even if it is paused.",
      "Returns when the request is stored. Use 'holdfast job status' to see the result."
    })
final class TriggerCommand extends NamedJobCommand {
  @Override
  void with(Jobs jobs, JobReport job) throws InterruptedException {
    jobs.trigger(job.name());
    printDone(job, "was triggered", "triggered", true);
    warnIfNoProcess(job);
  }
}
