package io.holdfast.cli.job;

import io.holdfast.cli.support.Confirmation;
import io.holdfast.kv.AlreadyExistsException;
import io.holdfast.schedule.Jobs;
import io.holdfast.schedule.internal.model.JobReport;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Deletes what is stored about a job. */
@Command(
    name = "rm",
    description =
        "Forget a retired job: delete its runs, its pause, and pending triggers and attempts.")
final class RmCommand extends NamedJobCommand {
  @Mixin private Confirmation confirmation;

  @Option(
      names = "--force",
      description = "Forget it although a running process may still define it.")
  private boolean force;

  @Override
  void with(Jobs jobs, JobReport job) throws InterruptedException {
    if (!force && !job.isRetired()) {
      throw new AlreadyExistsException(
          "cannot forget job '%s': a running process may still define it, and would run it again even if it is paused; if none does, add --force"
              .formatted(job.name()));
    }
    confirmation.ask("Delete the runs of job '" + job.name() + "'?");
    jobs.forget(job.name());
    printDone(job, "is forgotten", "removed", true);
  }
}
