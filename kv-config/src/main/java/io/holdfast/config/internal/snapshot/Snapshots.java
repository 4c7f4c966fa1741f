package io.holdfast.config.internal.snapshot;

import io.holdfast.config.ConfigSnapshot;
import io.holdfast.kv.Entry;
import java.util.Collection;
import java.util.SortedMap;
import java.util.TreeMap;

/** Creates and transforms snapshots, including the per-key revisions that the API hides. */
public final class Snapshots {
  public static final ConfigSnapshot EMPTY = create(0, new TreeMap<>());

  private Snapshots() {}

  public static ConfigSnapshot create(long revision, SortedMap<String, StoredValue> items) {
    return create(revision, items, 0);
  }

  public static ConfigSnapshot create(
      long revision, SortedMap<String, StoredValue> items, long staged) {
    return SnapshotAccess.get().create(revision, items, staged);
  }

  public static SortedMap<String, StoredValue> items(ConfigSnapshot snapshot) {
    return SnapshotAccess.get().items(snapshot);
  }

  /** Creates a snapshot from live entries. */
  public static ConfigSnapshot of(Collection<Entry> entries, long revision) {
    var items = new TreeMap<String, StoredValue>();
    for (Entry entry : entries) {
      items.put(entry.key(), new StoredValue(entry.revision(), entry.value()));
    }
    return create(revision, items);
  }

  /** Returns a snapshot with only the given keys. */
  public static ConfigSnapshot only(ConfigSnapshot snapshot, Collection<String> keys) {
    var some = new TreeMap<String, StoredValue>();
    for (String key : keys) {
      StoredValue item = items(snapshot).get(key);
      if (item != null) {
        some.put(key, item);
      }
    }
    return create(snapshot.revision(), some);
  }

  public static ConfigSnapshot without(ConfigSnapshot snapshot, String key) {
    var others = new TreeMap<>(items(snapshot));
    others.remove(key);
    return create(snapshot.revision(), others);
  }
}
