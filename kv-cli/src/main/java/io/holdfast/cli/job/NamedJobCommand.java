package io.holdfast.cli.job;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.NotFoundException;
import io.holdfast.locks.LocksOptions;
import io.holdfast.schedule.Jobs;
import io.holdfast.schedule.internal.model.JobReport;
import io.holdfast.schedule.internal.model.JobSpec;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Parameters;

/** The base class of commands that take a job name. */
abstract class NamedJobCommand extends FleetCommand {
  @Parameters(index = "0", paramLabel = "NAME", description = "Name of the job.")
  private String name;

  @Override
  protected final void with(KeyValueStore store) throws InterruptedException {
    JobReport job = select(store);
    try (var jobs = Jobs.on(store, (LocksOptions options) -> options.bucket(job.bucket()))) {
      with(jobs, job);
    }
  }

  /** Runs the command on {@code job}, whose bucket {@code jobs} controls. */
  abstract void with(Jobs jobs, JobReport job) throws InterruptedException;

  /** Prefers the default bucket, and otherwise requires the name to be unique. */
  private JobReport select(KeyValueStore store) throws InterruptedException {
    JobSpec.checkName(name);
    List<String> filters = JobReport.filters(name);
    List<JobReport> named = jobsInBucket(store, filters);
    if (named.isEmpty()) {
      named = allJobs(store, filters);
    }
    if (named.isEmpty()) {
      throw new NotFoundException(
          "job '" + name + "' is unknown: check the name, or start a process that defines it");
    }
    List<String> buckets = named.stream().map(JobReport::bucket).toList();
    if (buckets.size() > 1) {
      throw new InvalidArgumentException(
          "job '%s' is in the buckets %s: choose one with --bucket"
              .formatted(name, String.join(", ", buckets)));
    }
    return named.get(0);
  }

  /** Prints a confirmation as text or JSON. */
  final void printDone(JobReport job, String text, String field, Object value) {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("job", name);
    fields.put("bucket", job.bucket());
    fields.put(field, value);
    fields.put("has_process", job.hasProcess());
    String where = job.bucket().equals(Jobs.BUCKET) ? "" : "in bucket '" + job.bucket() + "' ";
    print("job '" + name + "' " + where + text, fields);
  }

  /** Warns that a requested run must wait for a process. */
  final void warnIfNoProcess(JobReport job) {
    if (!job.hasProcess()) {
      warn("no process is running this job; it runs when one starts");
    }
  }
}
