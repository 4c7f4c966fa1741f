package io.holdfast.cli.job;

import io.holdfast.cli.held.SearchingCommand;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.NotFoundException;
import io.holdfast.schedule.Jobs;
import io.holdfast.schedule.internal.model.JobReport;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The base class of job commands. They inspect and control jobs without running any. */
abstract class FleetCommand extends SearchingCommand {
  @Option(
      names = "--bucket",
      paramLabel = "BUCKET",
      description = "Bucket that stores the jobs (default: all buckets).")
  private @Nullable String bucket;

  /** Returns the bucket that {@code --bucket} names, or else the default one. */
  private String bucket() {
    return bucket == null ? defaultBucket(Jobs.BUCKET) : bucket;
  }

  /** Reads the matching jobs of the named bucket, or else of all. */
  final List<JobReport> allJobs(KeyValueStore store, List<String> filters)
      throws InterruptedException {
    if (bucket == null) {
      var buckets = search(store, Jobs.BUCKET);
      if (buckets.isPresent()) {
        return buckets.get().jobs(filters, Instant.now());
      }
    }
    return jobsInBucket(store, filters);
  }

  /** Reads the matching jobs of {@link #bucket()} without creating it. */
  final List<JobReport> jobsInBucket(KeyValueStore store, List<String> filters)
      throws InterruptedException {
    String only = bucket();
    try {
      var found = store.bucket(only).entries(filters.toArray(String[]::new));
      return JobReport.of(only, found.items(), Instant.now());
    } catch (NotFoundException e) {
      if (only.equals(defaultBucket(Jobs.BUCKET))) {
        return List.of();
      }
      // The usual advice, 'kv add', would create a bucket that cannot store jobs.
      throw new NotFoundException(
          "bucket '%s' does not exist: check its name; the first job creates it".formatted(only),
          e);
    }
  }
}
