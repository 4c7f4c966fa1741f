package io.holdfast.net.server.internal.jetstream.get;

import io.holdfast.kv.Entry;
import io.holdfast.kv.Listing;
import io.holdfast.kv.internal.engine.store.LocalStore;
import io.holdfast.kv.internal.engine.table.BucketView;
import io.holdfast.net.internal.wire.Subjects;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Reads the latest entry of each matching key at one revision. It scans for the keys, reads their
 * entries atomically, and repeats if a new matching key appeared in between. Thread-safe.
 *
 * @param scans runs the scans
 */
public record MultiLastReader(LocalStore store, Executor scans) {
  /** The maximum number of keys per response, as in nats-server. */
  static final int MAX_KEYS = 1024;

  /** Each retry scans only the entries written during the previous round. */
  private static final int MAX_ROUNDS = 8;

  /**
   * The result of a read.
   *
   * @param entries at most {@link #MAX_KEYS} entries, in revision order
   * @param bound the revision at which they were read
   * @param tooMany whether too many keys matched, in which case {@code entries} is empty
   */
  record Found(List<Entry> entries, long bound, boolean tooMany) {}

  /**
   * Reads the latest matching entries.
   *
   * @param upTo the revision to read as of, within retained history, or {@link Long#MAX_VALUE} for
   *     now
   */
  CompletableFuture<Found> find(BucketView bucket, List<String> keyFilters, long upTo) {
    var keys = new LinkedHashSet<String>();
    return CompletableFuture.supplyAsync(() -> scanKeys(bucket, keyFilters, keys, 1, upTo), scans)
        .thenCompose(walked -> readEntries(new Round(bucket, keyFilters, keys, upTo, walked, 1)));
  }

  private record Round(
      BucketView bucket,
      List<String> keyFilters,
      Set<String> keys,
      long upTo,
      long scannedTo,
      int number) {}

  private CompletableFuture<Found> readEntries(Round round) {
    if (round.keys().size() > MAX_KEYS) {
      return CompletableFuture.completedFuture(new Found(List.of(), round.scannedTo(), true));
    }
    return store
        .keptEntries(round.bucket().id().name(), List.copyOf(round.keys()))
        .thenComposeAsync(
            kept -> {
              long bound = Math.min(round.upTo(), kept.revision());
              int known = round.keys().size();
              scanKeys(
                  round.bucket(),
                  round.keyFilters(),
                  round.keys(),
                  round.scannedTo() + 1,
                  round.upTo());
              if (round.keys().size() == known || round.number() == MAX_ROUNDS) {
                return CompletableFuture.completedFuture(newest(kept, bound));
              }
              return readEntries(
                  new Round(
                      round.bucket(),
                      round.keyFilters(),
                      round.keys(),
                      round.upTo(),
                      bound,
                      round.number() + 1));
            },
            scans);
  }

  /**
   * Collects matching keys and returns the bucket's last revision at the start of the scan. The
   * scan continues past that revision, because a concurrent write may have moved a key there.
   */
  private static long scanKeys(
      BucketView bucket, List<String> keyFilters, Set<String> keys, long from, long upTo) {
    long last = bucket.lastRevision();
    for (String filter : keyFilters) {
      if (keys.size() > MAX_KEYS) {
        break;
      }
      if (Subjects.isLiteral(filter)) {
        keys.add(filter);
        continue;
      }
      Entry found = bucket.next(from, filter);
      while (found != null && found.revision() <= upTo && keys.size() <= MAX_KEYS) {
        keys.add(found.key());
        found = bucket.next(found.revision() + 1, filter);
      }
    }
    return last;
  }

  private static Found newest(Listing<Entry> kept, long bound) {
    Map<String, Entry> newest = new HashMap<>();
    for (Entry entry : kept.items()) {
      // Each key's entries are oldest first, so the newest one within the bound wins.
      if (entry.revision() <= bound) {
        newest.put(entry.key(), entry);
      }
    }
    var entries = new ArrayList<>(newest.values());
    entries.sort(Comparator.comparingLong(Entry::revision));
    return new Found(entries, bound, false);
  }
}
