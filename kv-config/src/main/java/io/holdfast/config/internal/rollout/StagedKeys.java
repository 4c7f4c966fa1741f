package io.holdfast.config.internal.rollout;

import io.holdfast.config.StagedChange;
import io.holdfast.kv.Bucket;
import io.holdfast.kv.Condition;
import io.holdfast.kv.Entry;
import io.holdfast.kv.internal.MessageHeader;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * What a bucket stores under the keys of its staged change. Immutable.
 *
 * @param newest the newest value or marker of each key that has one
 * @param lastChanges the same, but without entries that only keep the order of keys
 */
public record StagedKeys(
    StagedChange staged, Map<String, Entry> newest, Map<String, Entry> lastChanges) {
  /** Reads each key's history, because only that shows a deletion. */
  public static CompletionStage<StagedKeys> read(Bucket bucket, StagedChange staged) {
    var newest = new ConcurrentSkipListMap<String, Entry>();
    var changes = new ConcurrentSkipListMap<String, Entry>();
    Consumer<Entry> add =
        entry -> {
          if (!repeats(entry, newest.put(entry.key(), entry))) {
            changes.put(entry.key(), entry);
          }
        };
    var reads =
        staged.values().keySet().stream()
            .map(key ->
                bucket
                    .historyAsync(key)
                    .thenAccept(kept -> kept.items().forEach(add))
                    .toCompletableFuture())
            .toArray(CompletableFuture<?>[]::new);
    return CompletableFuture.allOf(reads)
        .thenApply(done -> new StagedKeys(staged, newest, changes));
  }

  /** Without its predecessor, a repeated value could hide a change. */
  private static boolean repeats(Entry entry, @Nullable Entry before) {
    return before != null
        && valueOf(entry).equals(valueOf(before))
        && MessageHeader.in(entry.headers()).orElse("").startsWith(MessageHeader.REORDERED);
  }

  /**
   * Returns the keys that were changed after the staging, to something other than the staged value.
   */
  public List<String> changed() {
    return lastChanges.values().stream()
        .filter(entry -> entry.revision() > staged.revision())
        .filter(entry -> !valueOf(entry).equals(staged.values().get(entry.key())))
        .map(Entry::key)
        .toList();
  }

  private static Optional<String> valueOf(Entry entry) {
    return entry.isMarker() ? Optional.empty() : Optional.of(entry.value().utf8());
  }

  /** Returns conditions that hold while no key has changed since it was read. */
  public List<Condition> unchanged() {
    return staged.values().keySet().stream().map(this::unchanged).toList();
  }

  private Condition unchanged(String key) {
    Entry entry = newest.get(key);
    return entry == null
        ? new Condition.KeyUntraced(key)
        : new Condition.KeyAt(key, entry.revision());
  }
}
