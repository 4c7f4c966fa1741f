package io.holdfast.kv.internal.engine.state;

import io.holdfast.kv.internal.engine.table.StoredEntry;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Orders the live entries under a prefix by revision, so that the ends and the length of a long
 * queue are found without a scan. A prefix is indexed once a scan finds many keys under it, and
 * dropped when it is empty. The index is a cache: no result depends on it, and it is not
 * replicated. Confined to the apply thread.
 */
public final class PrefixIndex {
  /** Fewer keys than this are cheaper to scan than to index. */
  private static final int MIN_KEYS = 16;

  /** Bounds the number of indexes that one key can be in. */
  private static final int MAX_TOKENS = 6;

  private record Queue(NavigableMap<Long, StoredEntry> byRevision, Map<String, Long> revisions) {}

  private final Map<String, Queue> queues = new HashMap<>();
  private final Function<String, NavigableMap<Long, StoredEntry>> scan;

  /** Creates an index that uses {@code scan} for prefixes that it does not cover. */
  public PrefixIndex(Function<String, NavigableMap<Long, StoredEntry>> scan) {
    this.scan = scan;
  }

  /** Returns the live entries under {@code prefix}. Read-only, and valid until the next update. */
  public NavigableMap<Long, StoredEntry> under(String prefix) {
    Queue indexed = queues.get(prefix);
    if (indexed != null) {
      return indexed.byRevision;
    }
    var found = scan.apply(prefix);
    if (found.size() >= MIN_KEYS
        && prefix.endsWith(".")
        && prefix.chars().filter(c -> c == '.').count() <= MAX_TOKENS) {
      var revisions = new HashMap<String, Long>();
      found.forEach((revision, entry) -> revisions.put(entry.key(), revision));
      queues.put(prefix, new Queue(found, revisions));
    }
    return found;
  }

  /** Records the current live entry of {@code key}, or null if it has none. */
  public void update(String key, @Nullable StoredEntry live) {
    int dot = key.indexOf('.');
    for (int tokens = 1; dot >= 0 && tokens <= MAX_TOKENS && !queues.isEmpty(); tokens++) {
      update(key.substring(0, dot + 1), key, live);
      dot = key.indexOf('.', dot + 1);
    }
  }

  private void update(String prefix, String key, @Nullable StoredEntry live) {
    Queue queue = queues.get(prefix);
    if (queue == null) {
      return;
    }
    Long previous = queue.revisions.remove(key);
    if (previous != null) {
      queue.byRevision.remove(previous);
    }
    if (live != null) {
      Long revision = live.revision();
      queue.revisions.put(key, revision);
      queue.byRevision.put(revision, live);
    } else if (queue.revisions.isEmpty()) {
      queues.remove(prefix);
    }
  }
}
