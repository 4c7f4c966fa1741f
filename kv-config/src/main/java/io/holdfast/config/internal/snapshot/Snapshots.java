package io.holdfast.config.internal.snapshot;

import io.holdfast.config.ConfigSnapshot;
import io.holdfast.config.internal.naming.KeyOrder;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.Entry;
import io.holdfast.kv.Operation;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/** Creates and transforms snapshots, including the per-key revisions that the API hides. */
public final class Snapshots {
  public static final ConfigSnapshot EMPTY = create(0, new TreeMap<>());

  private Snapshots() {}

  public static ConfigSnapshot create(long revision, Map<String, StoredValue> items) {
    return create(revision, items, StoredOrder.NONE, 0);
  }

  public static ConfigSnapshot create(
      long revision, Map<String, StoredValue> items, StoredOrder order, long staged) {
    return new SharedSnapshot(revision, SharedMap.copyOf(items), order, staged);
  }

  public static SharedMap<StoredValue> items(ConfigSnapshot snapshot) {
    return ((SharedSnapshot) snapshot).items;
  }

  public static StoredOrder order(ConfigSnapshot snapshot) {
    return ((SharedSnapshot) snapshot).order;
  }

  /** Returns the keys that have a position, in order. Some may have no value. */
  public static List<String> positioned(ConfigSnapshot snapshot) {
    return List.copyOf(order(snapshot).keys());
  }

  /** Returns whether two snapshots have the same entries in the same order. */
  public static boolean isSame(ConfigSnapshot one, ConfigSnapshot other) {
    return items(one).changedIn(items(other)).isEmpty() && order(one).isSame(order(other));
  }

  /** Creates a snapshot from live entries. */
  public static ConfigSnapshot of(Collection<Entry> entries, long revision) {
    var items = new TreeMap<String, StoredValue>();
    for (Entry entry : entries) {
      items.put(entry.key(), new StoredValue(entry.revision(), entry.value()));
    }
    return create(revision, items, StoredOrder.of(KeyOrder.of(entries)), 0);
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
    SharedMap<StoredValue> others = items(snapshot).with(Map.of(key, Optional.empty()));
    return create(snapshot.revision(), others, order(snapshot), 0);
  }

  /** Returns a snapshot with {@code operations} applied. */
  public static ConfigSnapshot after(ConfigSnapshot snapshot, Collection<Operation> operations) {
    var then = new TreeMap<>(items(snapshot));
    for (Operation operation : operations) {
      if (operation instanceof Operation.Put put) {
        then.put(put.key(), new StoredValue(snapshot.revision(), put.value()));
      } else if (operation instanceof Operation.Delete delete) {
        then.remove(delete.key());
      }
    }
    return create(snapshot.revision(), then);
  }

  /**
   * Returns {@code stored} with the values of a staged change, for the keys that {@code followed}
   * accepts.
   *
   * @param revision the revision at which the change was staged
   */
  public static ConfigSnapshot staged(
      ConfigSnapshot stored,
      long revision,
      Map<String, Optional<String>> values,
      Predicate<String> followed) {
    var changed = new HashMap<String, Optional<StoredValue>>();
    values.forEach((key, value) -> {
      if (followed.test(key)) {
        changed.put(key, value.map(text -> new StoredValue(revision, Bytes.utf8(text))));
      }
    });
    return create(stored.revision(), items(stored).with(changed), order(stored), revision);
  }
}
