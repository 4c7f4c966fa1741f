package io.holdfast.console.internal.inspect;

import io.holdfast.election.internal.partition.PartitionReport;
import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Entry;
import io.holdfast.kv.NotFoundException;
import io.holdfast.kv.UnauthorisedException;
import io.holdfast.kv.internal.LockLayout;
import io.holdfast.schedule.internal.model.JobReport;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;

/** Read access to buckets with one user's rights. It never creates a bucket. */
public interface Buckets {
  /** Returns the buckets to examine, by name. */
  List<BucketConfig> list() throws InterruptedException;

  /**
   * Returns the live entries that match the filters, at one revision.
   *
   * @throws UnauthorisedException if the user may not read them
   * @throws NotFoundException if the bucket does not exist
   */
  List<Entry> entries(String bucket, List<String> filters) throws InterruptedException;

  /**
   * Opens a bucket in order to read all its keys and their history.
   *
   * @throws UnauthorisedException if the user may not; a read may throw it instead
   */
  Bucket open(String bucket) throws InterruptedException;

  /** Returns the jobs in all buckets that the user may read, by bucket and name. */
  default List<JobReport> jobs(Instant now) throws InterruptedException {
    return jobs(JobReport.FILTERS, now);
  }

  /** Returns only the jobs that {@code filters} match; see {@link JobReport#filters}. */
  default List<JobReport> jobs(List<String> filters, Instant now) throws InterruptedException {
    return fromLockBuckets(filters, (bucket, found) -> JobReport.of(bucket, found, now));
  }

  /** Returns the sets of partitions in all buckets that the user may read, by bucket and name. */
  default List<PartitionReport> partitions(Instant now) throws InterruptedException {
    return fromLockBuckets(
        PartitionReport.FILTERS, (bucket, found) -> PartitionReport.of(bucket, found, now));
  }

  private <T> List<T> fromLockBuckets(
      List<String> filters, BiFunction<String, List<Entry>, List<T>> report)
      throws InterruptedException {
    var reports = new ArrayList<T>();
    for (BucketConfig bucket : list()) {
      if (LockLayout.canHoldLocks(bucket)) {
        try {
          reports.addAll(report.apply(bucket.name(), entries(bucket.name(), filters)));
        } catch (UnauthorisedException | NotFoundException unreadable) {
          // The other buckets are still listed.
        }
      }
    }
    return reports;
  }
}
