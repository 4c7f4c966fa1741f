package io.holdfast.cli.job;

import io.holdfast.schedule.Jobs;
import io.holdfast.schedule.internal.model.JobReport;
import picocli.CommandLine.Command;

/** Resumes a paused job. */
@Command(name = "resume", description = "Resume a paused job from its next tick.")
final class ResumeCommand extends NamedJobCommand {
  @Override
  void with(Jobs jobs, JobReport job) throws InterruptedException {
    jobs.resume(job.name());
    printDone(job, "resumes at its next tick", "paused", false);
    warnIfNoProcess(job);
  }
}
