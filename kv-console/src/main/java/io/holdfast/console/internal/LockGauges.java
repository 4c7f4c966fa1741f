package io.holdfast.console.internal;

import io.holdfast.kv.WatchOptions;
import io.holdfast.kv.internal.LockLayout;
import io.holdfast.kv.internal.MeterSet;
import io.holdfast.kv.internal.engine.table.BucketView;
import io.holdfast.kv.internal.engine.table.Cursor;
import io.holdfast.kv.internal.engine.table.StoreView;
import io.holdfast.locks.internal.protocol.LockRecord;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.List;

/**
 * Counts the leases, holds and waiters of all clients when the meters are read. It scans the local
 * replica without involving the apply thread, and only buckets that can store locks.
 */
final class LockGauges {
  private static final int BATCH = 1024;

  private final StoreView store;
  private final MeterSet meters;

  LockGauges(StoreView store, MeterRegistry registry) {
    this.store = store;
    this.meters = new MeterSet(registry);
    gauge("leases", "Live leases of lock clients", List.of(LockLayout.LEASES));
    gauge("locks.held", "Held locks, permits and leaderships", LockLayout.HOLDS);
    gauge("locks.waiting", "Queued waiters and candidates", LockLayout.TICKETS);
  }

  private void gauge(String name, String description, List<String> filters) {
    // A lock bucket has a history of one, so its history is its current state.
    var options =
        WatchOptions.matching(filters.toArray(String[]::new)).from(WatchOptions.Start.HISTORY);
    meters.gauge("holdfast.store." + name, description, () -> count(options));
  }

  private long count(WatchOptions options) {
    long total = 0;
    for (String name : store.bucketNames()) {
      BucketView bucket = store.bucket(name);
      if (bucket != null && bucket.config().history() == 1 && bucket.config().flags().perKeyTtl()) {
        total += count(bucket, options);
      }
    }
    return total;
  }

  private static long count(BucketView bucket, WatchOptions options) {
    long total = 0;
    try (Cursor cursor = bucket.open(options, () -> {})) {
      while (cursor.read(BATCH, Long.MAX_VALUE) instanceof Cursor.Batch.Entries batch) {
        total +=
            batch.entries().stream()
                .filter(entry -> !entry.isMarker() && !LockRecord.label(entry).isEmpty())
                .count();
        if (batch.entries().isEmpty() || batch.position() >= cursor.initialRevision()) {
          break;
        }
      }
    }
    return total;
  }

  void close() {
    meters.removeGauges();
  }
}
