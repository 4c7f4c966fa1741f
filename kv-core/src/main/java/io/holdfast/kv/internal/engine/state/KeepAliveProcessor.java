package io.holdfast.kv.internal.engine.state;

import io.holdfast.kv.internal.BucketMode;
import io.holdfast.kv.internal.LeaseKeeper;
import io.holdfast.kv.internal.engine.command.Command;
import io.holdfast.kv.internal.engine.command.Outcome;
import io.holdfast.kv.internal.engine.command.Refusal;
import io.holdfast.kv.internal.engine.table.KeyTrace;
import io.holdfast.kv.internal.engine.table.StoredEntry;
import java.util.ArrayList;

/**
 * Applies keep-alives. Each gives a lease's entry a new lease time, which snapshots and the state
 * hash already contain. {@link Expiry} notices it when the old deadline is the next one.
 */
final class KeepAliveProcessor {
  private KeepAliveProcessor() {}

  static Outcome apply(BucketState bucket, Command.KeepAlive keepAlive, ApplyTime now) {
    Refusal late = WriteCheck.inTime(bucket, keepAlive.notAfter(), now);
    if (late != null) {
      return new Outcome.Refused(late);
    }
    // A bucket TTL relies on lease times that ascend with the revision.
    boolean allowed = bucket.config().ttl().isZero() && bucket.mode() == BucketMode.NORMAL;
    var refused = new ArrayList<Integer>();
    var behind = new ArrayList<Integer>();
    for (int i = 0; i < keepAlive.renewals().size(); i++) {
      LeaseKeeper.Renewal renewal = keepAlive.renewals().get(i);
      KeyTrace trace = bucket.table.trace(renewal.lease().key());
      if (trace == null || !bucket.ownership.isAlive(renewal.lease())) {
        refused.add(i);
      } else if (trace.newest().leaseNanos() < renewal.renewedNanos()) {
        behind.add(i);
      } else if (!allowed || trace.newest().ttl().nanos() != renewal.ttl().nanos()) {
        refused.add(i);
      } else {
        StoredEntry old = trace.newest();
        bucket.table.replaceNewest(
            trace,
            new StoredEntry(old.renewedAt(now.wallNanos()), null, now.leaseNanos(), old.birth()));
      }
    }
    return new Outcome.KeptAlive(
        bucket.id.incarnation(),
        bucket.lastRevision(),
        new LeaseKeeper.Result(now.leaseNanos(), refused, behind));
  }
}
