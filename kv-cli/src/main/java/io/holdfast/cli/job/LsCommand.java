package io.holdfast.cli.job;

import io.holdfast.kv.KeyValueStore;
import io.holdfast.schedule.internal.model.JobReport;
import picocli.CommandLine.Command;

/** Lists the jobs of a fleet. */
@Command(
    name = "ls",
    aliases = "list",
    description = "List the jobs with their schedules, next ticks and latest runs.")
final class LsCommand extends FleetCommand {
  @Override
  protected void with(KeyValueStore store) throws InterruptedException {
    for (JobReport job : allJobs(store, JobReport.FILTERS)) {
      print(RunFormat.line(job), RunFormat.fields(job));
    }
  }
}
