package io.holdfast.schedule.internal.runner;

import io.holdfast.election.Leadership;
import io.holdfast.kv.Bucket;
import io.holdfast.kv.FencingToken;
import io.holdfast.locks.GuardedBucket;
import io.holdfast.locks.MutexHandle;
import io.holdfast.schedule.internal.model.RunAuthority.Basis;
import java.util.function.BooleanSupplier;

/**
 * The right to write a job's state: the leadership, or the job's own lock.
 *
 * @param spread whether this process owns the job because jobs are spread
 */
record JobTerm(
    FencingToken epoch,
    BooleanSupplier valid,
    Basis basis,
    Bucket bucket,
    GuardedBucket guarded,
    boolean spread) {
  static JobTerm ofLeader(Leadership leadership, Bucket bucket) {
    var basis = new Basis(leadership::isExclusive, leadership::state);
    return new JobTerm(
        leadership.epoch(), leadership::isLeader, basis, bucket, leadership.guard(bucket), false);
  }

  static JobTerm ofOwner(MutexHandle lock, Bucket bucket) {
    return of(lock.token(), lock, bucket, true);
  }

  /** Continues a leader's term under a drain lock. */
  JobTerm under(MutexHandle drainLock) {
    return of(epoch, drainLock, bucket, false);
  }

  private static JobTerm of(FencingToken epoch, MutexHandle lock, Bucket bucket, boolean spread) {
    var basis = new Basis(lock::held, lock::state);
    return new JobTerm(epoch, lock::held, basis, bucket, new GuardedBucket(bucket, lock), spread);
  }
}
