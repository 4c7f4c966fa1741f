package io.holdfast.config.internal.rollout;

import io.holdfast.config.StagedChange;
import io.holdfast.kv.Bucket;
import io.holdfast.kv.Entry;
import io.holdfast.kv.internal.SettingsLayout;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Detects the deletion of a staged key after a compaction has removed its marker. Such a key looks
 * like one that never existed, so the staged change records which keys had no value.
 */
public final class RemovedMarkers {
  private RemovedMarkers() {}

  /** Reads the {@link SettingsLayout#UNSET} keys of a change that is about to be staged. */
  public static CompletionStage<List<String>> unsetKeys(Bucket bucket, StagedChange change) {
    return bucket
        .statusAsync()
        .thenCompose(
            status ->
                status.config().ttl().isZero()
                    ? withoutPermanentValue(bucket, written(change))
                    : CompletableFuture.completedFuture(written(change)));
  }

  /** Reads one key at a time, to stay within the client's limit on requests. */
  private static CompletionStage<List<String>> withoutPermanentValue(
      Bucket bucket, List<String> keys) {
    var unset = new ArrayList<String>();
    CompletionStage<Void> reads = CompletableFuture.completedFuture(null);
    for (String key : keys) {
      reads =
          reads
              .thenCompose(previous -> bucket.getAsync(key))
              .thenAccept(
                  found -> {
                    if (found.isEmpty() || found.get().ttl().isFinite()) {
                      unset.add(key);
                    }
                  });
    }
    return reads.thenApply(done -> unset);
  }

  /**
   * Returns the keys that have vanished since the staging, and that a promotion would bring back.
   *
   * @param entry the entry of the staged change
   */
  public static CompletionStage<List<String>> find(Bucket bucket, Entry entry, StagedKeys keys) {
    List<String> unset = SettingsLayout.unsetKeys(entry);
    List<String> missing =
        written(keys.staged()).stream()
            .filter(key -> !keys.newest().containsKey(key) && !unset.contains(key))
            .toList();
    if (missing.isEmpty()) {
      return CompletableFuture.completedFuture(missing);
    }
    // Earlier releases record no unset keys, so a missing key alone proves nothing.
    return bucket
        .statusAsync()
        .thenApply(status -> status.traceFloor() > keys.staged().revision() ? missing : List.of());
  }

  private static List<String> written(StagedChange change) {
    return change.values().entrySet().stream()
        .filter(each -> each.getValue().isPresent())
        .map(Map.Entry::getKey)
        .toList();
  }
}
