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
 * like one that never existed, so the staged change records which keys had a value.
 */
public final class RemovedMarkers {
  private RemovedMarkers() {}

  /** Reads the {@link SettingsLayout#EXISTING} keys of a change that is about to be staged. */
  public static CompletionStage<List<String>> existingKeys(Bucket bucket, StagedChange change) {
    return bucket
        .statusAsync()
        .thenCompose(
            status ->
                status.config().ttl().isZero()
                    ? withPermanentValue(bucket, written(change))
                    : CompletableFuture.completedFuture(List.of()));
  }

  /** Reads one key at a time, to stay within the client's limit on requests. */
  private static CompletionStage<List<String>> withPermanentValue(
      Bucket bucket, List<String> keys) {
    var existing = new ArrayList<String>();
    CompletionStage<Void> reads = CompletableFuture.completedFuture(null);
    for (String key : keys) {
      reads =
          reads
              .thenCompose(previous -> bucket.getAsync(key))
              .thenAccept(
                  found -> {
                    if (found.isPresent() && !found.get().ttl().isFinite()) {
                      existing.add(key);
                    }
                  });
    }
    return reads.thenApply(done -> existing);
  }

  /**
   * Returns the keys that have vanished since the staging, and that a promotion would bring back.
   *
   * @param entry the entry of the staged change
   */
  public static CompletionStage<List<String>> find(Bucket bucket, Entry entry, StagedKeys keys) {
    List<String> missing =
        SettingsLayout.existingKeys(entry).stream()
            .filter(key -> !keys.newest().containsKey(key))
            .toList();
    if (missing.isEmpty()) {
      return CompletableFuture.completedFuture(missing);
    }
    // A key may also have been deleted just before the staging.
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
