package io.holdfast.cli.job;

import io.holdfast.cli.held.StoreBuckets;
import io.holdfast.cli.held.StoreBuckets.Coverage;
import io.holdfast.cli.support.ClientOptions;
import io.holdfast.cli.support.ExitCode;
import io.holdfast.cli.support.Json;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.NotFoundException;
import io.holdfast.schedule.Jobs;
import io.holdfast.schedule.internal.model.JobReport;
import java.io.PrintWriter;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The base class of job commands. They inspect and control jobs without running any. */
abstract class FleetCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private ClientOptions client;

  @Option(
      names = "--bucket",
      paramLabel = "BUCKET",
      description = "Bucket that stores the jobs (default: all buckets).")
  private @Nullable String bucket;

  @Option(names = "--json", description = "Print one JSON object per line.")
  private boolean json;

  @Override
  public final Integer call() throws Exception {
    return client.call(
        store -> {
          with(store);
          spec.commandLine().getOut().flush();
          return ExitCode.DONE;
        });
  }

  /** Returns the bucket that {@code --bucket} names, or else the default one. */
  private String bucket() {
    return bucket == null ? Jobs.BUCKET : bucket;
  }

  /** Reads the jobs of the named bucket, or else of all. */
  final List<JobReport> allJobs(KeyValueStore store) throws InterruptedException {
    if (bucket == null) {
      List<String> usual = StoreBuckets.usualJobBuckets(client);
      var buckets = StoreBuckets.all(store, usual);
      if (buckets.coverage() != Coverage.ALL) {
        warn(
            "this user may not list buckets; name any other than '%s' with --bucket"
                .formatted(String.join("' and '", usual)));
      }
      if (buckets.coverage() != Coverage.NONE) {
        return buckets.jobs(Instant.now());
      }
    }
    return jobsInBucket(store);
  }

  /** Reads the jobs of {@link #bucket()} without creating it. */
  final List<JobReport> jobsInBucket(KeyValueStore store) throws InterruptedException {
    String only = bucket();
    try {
      var found = store.bucket(only).entries(JobReport.FILTERS.toArray(String[]::new));
      return JobReport.of(only, found.items(), Instant.now());
    } catch (NotFoundException e) {
      if (only.equals(Jobs.BUCKET)) {
        return List.of();
      }
      // The usual advice, 'kv add', would create a bucket that cannot store jobs.
      throw new NotFoundException(
          "bucket '%s' does not exist: check its name; the first job creates it".formatted(only),
          e);
    }
  }

  /** Runs the command. */
  abstract void with(KeyValueStore store) throws InterruptedException;

  /** Prints a warning on standard error, unless JSON output was requested. */
  final void warn(String text) {
    if (!json) {
      spec.commandLine().getErr().println("holdfast: " + text);
    }
  }

  /** Prints {@code text}, or {@code fields} if JSON output was requested. */
  final void print(String text, Map<String, ?> fields) {
    PrintWriter out = spec.commandLine().getOut();
    out.println(json ? Json.line(fields) : text);
  }
}
