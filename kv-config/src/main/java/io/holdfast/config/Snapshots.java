package io.holdfast.config;

import io.holdfast.kv.Entry;
import java.util.Collection;
import java.util.SortedMap;
import java.util.TreeMap;

/** Creates and transforms snapshots, including the per-key revisions that the API hides. */
final class Snapshots {
  static final ConfigSnapshot EMPTY = create(0, new TreeMap<>());

  private Snapshots() {}

  static ConfigSnapshot create(long revision, SortedMap<String, Item> items) {
    return create(revision, items, 0);
  }

  static ConfigSnapshot create(long revision, SortedMap<String, Item> items, long staged) {
    return SnapshotAccess.get().create(revision, items, staged);
  }

  static SortedMap<String, Item> items(ConfigSnapshot snapshot) {
    return SnapshotAccess.get().items(snapshot);
  }

  /** Creates a snapshot from live entries. */
  static ConfigSnapshot of(Collection<Entry> entries, long revision) {
    var items = new TreeMap<String, Item>();
    for (Entry entry : entries) {
      items.put(entry.key(), new Item(entry.revision(), entry.value()));
    }
    return create(revision, items);
  }

  /** Returns a snapshot with only the given keys. */
  static ConfigSnapshot only(ConfigSnapshot snapshot, Collection<String> keys) {
    var some = new TreeMap<String, Item>();
    for (String key : keys) {
      Item item = items(snapshot).get(key);
      if (item != null) {
        some.put(key, item);
      }
    }
    return create(snapshot.revision(), some);
  }

  static ConfigSnapshot without(ConfigSnapshot snapshot, String key) {
    var others = new TreeMap<>(items(snapshot));
    others.remove(key);
    return create(snapshot.revision(), others);
  }
}
