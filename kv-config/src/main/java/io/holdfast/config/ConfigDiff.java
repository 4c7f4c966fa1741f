package io.holdfast.config;

import io.holdfast.config.internal.snapshot.Snapshots;
import io.holdfast.config.internal.snapshot.StoredValue;
import io.holdfast.kv.watch.KeyFilter;
import java.util.ArrayList;
import java.util.List;

/**
 * The differences between two revisions. Immutable. {@link #toString} shows keys but no values.
 *
 * @param from the old revision
 * @param to the new revision
 * @param changes the changes, sorted by key; keys rewritten with the same value are omitted
 */
public record ConfigDiff(long from, long to, List<ConfigChange> changes) {
  /** Creates a diff with a copy of the changes. */
  public ConfigDiff {
    changes = List.copyOf(changes);
  }

  /**
   * Compares two snapshots.
   *
   * @param before the old snapshot
   * @param after the new snapshot
   * @return the keys that were added, changed or removed
   */
  public static ConfigDiff between(ConfigSnapshot before, ConfigSnapshot after) {
    var changes = new ArrayList<ConfigChange>();
    for (String key : Snapshots.items(before).replacedIn(Snapshots.items(after))) {
      StoredValue old = Snapshots.items(before).get(key);
      StoredValue now = Snapshots.items(after).get(key);
      if (old == null || now == null || !old.value().equals(now.value())) {
        changes.add(
            new ConfigChange(
                key, old == null ? null : old.value(), now == null ? null : now.value()));
      }
    }
    return new ConfigDiff(before.revision(), after.revision(), changes);
  }

  /** {@return whether there are no changes} */
  public boolean isEmpty() {
    return changes.isEmpty();
  }

  /**
   * Filters the changes by key.
   *
   * @param filter selects the keys to keep
   * @return a diff with only the matching changes
   */
  public ConfigDiff only(KeyFilter filter) {
    var some = changes.stream().filter(change -> filter.matches(change.key())).toList();
    return new ConfigDiff(from, to, some);
  }

  @Override
  public String toString() {
    return "revision " + from + " to " + to + ": " + (isEmpty() ? "nothing changed" : changes);
  }
}
