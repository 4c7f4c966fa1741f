package io.holdfast.kv.internal.engine.state;

import io.holdfast.kv.internal.engine.command.Command;
import io.holdfast.kv.internal.engine.command.Outcome;
import io.holdfast.kv.internal.engine.command.Refusal;
import io.holdfast.kv.internal.engine.table.StoredEntry;
import io.holdfast.kv.watch.KeyFilter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;

/** Removes entries of a bucket without leaving markers, where its configuration allows it. */
@FunctionalInterface
interface Removal {
  /** Performs the removal and returns its outcome. */
  Outcome from(BucketState bucket);

  /** Removes one revision. */
  static Outcome revision(BucketState bucket, long revision) {
    if (bucket.config().flags().denyDelete()) {
      return new Outcome.Refused(Refusal.of(Refusal.Code.DELETE_DISABLED, bucket.id.name()));
    }
    StoredEntry stored = bucket.table.stored(revision);
    if (stored == null) {
      return new Outcome.Refused(
          new Refusal(Refusal.Code.REVISION_NOT_FOUND, bucket.id.name(), -1, revision, 0));
    }
    bucket.remove(stored);
    return new Outcome.Removed(1);
  }

  /** Removes matching entries, oldest first, retaining the newest {@code keep}. */
  static Outcome entries(BucketState bucket, Command.PurgeEntries purge) {
    return purge(bucket, purge, removed -> {});
  }

  /** Removes entries like {@link #entries}, if the bucket is the one that the compaction read. */
  static Outcome compact(BucketState bucket, Command.Compact compact) {
    if (bucket.id.incarnation() != compact.incarnation()) {
      return Buckets.notFound(bucket.id.name());
    }
    return purge(
        bucket,
        compact.purge(),
        removed -> {
          // If the key has newer entries, nothing else shows that its history is incomplete.
          if (!removed.isLive()) {
            bucket.table.raiseTraceFloor(removed.revision());
          }
        });
  }

  private static Outcome purge(
      BucketState bucket, Command.PurgeEntries purge, Consumer<StoredEntry> onRemoved) {
    if (bucket.config().flags().denyPurge()) {
      return new Outcome.Refused(Refusal.of(Refusal.Code.PURGE_DISABLED, bucket.id.name()));
    }
    List<StoredEntry> matching = matching(bucket, purge.filter());
    long removed = 0;
    long going = matching.size() - Math.max(0, purge.keep());
    for (int i = 0; i < going && matching.get(i).revision() < purge.below(); i++) {
      bucket.remove(matching.get(i));
      onRemoved.accept(matching.get(i));
      removed++;
    }
    return new Outcome.Removed(removed);
  }

  private static List<StoredEntry> matching(BucketState bucket, String filter) {
    var matching = new ArrayList<StoredEntry>();
    if (KeyFilter.literalPrefix(filter).isEmpty()) {
      var compiled = KeyFilter.of(filter);
      bucket.table.forEachEntry(stored -> {
        if (compiled.matches(stored.key())) {
          matching.add(stored);
        }
      });
    } else {
      bucket.order.forEachMatch(filter, trace -> matching.addAll(trace.all()));
      matching.sort(Comparator.comparingLong(StoredEntry::revision));
    }
    return matching;
  }
}
