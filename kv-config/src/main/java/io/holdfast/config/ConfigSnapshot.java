package io.holdfast.config;

import io.holdfast.config.internal.snapshot.SnapshotAccess;
import io.holdfast.config.internal.snapshot.Snapshots;
import io.holdfast.config.internal.snapshot.StoredValue;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.Operation;
import java.util.Collection;
import java.util.Collections;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The values of a bucket at one revision. It never contains a partial transaction. Immutable.
 * {@link #toString} shows no values.
 */
public final class ConfigSnapshot {
  static {
    SnapshotAccess.register(
        new SnapshotAccess() {
          @Override
          protected ConfigSnapshot create(
              long revision, SortedMap<String, StoredValue> items, long staged) {
            return new ConfigSnapshot(revision, items, staged);
          }

          @Override
          protected SortedMap<String, StoredValue> items(ConfigSnapshot snapshot) {
            return snapshot.items;
          }
        });
  }

  private final long revision;
  private final SortedMap<String, StoredValue> items;
  private final long staged;

  private ConfigSnapshot(long revision, SortedMap<String, StoredValue> items, long staged) {
    this.revision = revision;
    this.items = Collections.unmodifiableSortedMap(items);
    this.staged = staged;
  }

  /** {@return the bucket's revision, or 0 if nothing has been loaded} */
  public long revision() {
    return revision;
  }

  /** {@return the revision of the {@link StagedChange} applied to this snapshot, or 0 if none} */
  public long staged() {
    return staged;
  }

  /** {@return the keys that have a value, in sorted order} */
  public Set<String> keys() {
    return items.keySet();
  }

  /**
   * Returns a value as text.
   *
   * @param key the key to look up
   * @return the value, or empty if the key has none
   */
  public Optional<String> get(String key) {
    return bytes(key).map(Bytes::utf8);
  }

  /**
   * Returns a value as bytes.
   *
   * @param key the key to look up
   * @return the value, or empty if the key has none
   */
  public Optional<Bytes> bytes(String key) {
    return Optional.ofNullable(items.get(key)).map(StoredValue::value);
  }

  /** Returns a snapshot with {@code operations} applied. */
  ConfigSnapshot after(Collection<Operation> operations) {
    var then = new TreeMap<>(items);
    for (Operation operation : operations) {
      if (operation instanceof Operation.Put put) {
        then.put(put.key(), new StoredValue(revision, put.value()));
      } else if (operation instanceof Operation.Delete delete) {
        then.remove(delete.key());
      }
    }
    return Snapshots.create(revision, then);
  }

  @Override
  public String toString() {
    return items.size() + " keys at revision " + revision;
  }
}
