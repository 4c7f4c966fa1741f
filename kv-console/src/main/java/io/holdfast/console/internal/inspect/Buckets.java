package io.holdfast.console.internal.inspect;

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
    var jobs = new ArrayList<JobReport>();
    for (BucketConfig bucket : list()) {
      if (LockLayout.canHoldLocks(bucket)) {
        try {
          jobs.addAll(JobReport.of(bucket.name(), entries(bucket.name(), JobReport.FILTERS), now));
        } catch (UnauthorisedException | NotFoundException unreadable) {
          // The other buckets are still listed.
        }
      }
    }
    return jobs;
  }
}
