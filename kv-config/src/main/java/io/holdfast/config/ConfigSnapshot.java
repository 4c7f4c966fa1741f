package io.holdfast.config;

import io.holdfast.config.internal.naming.KeyOrder;
import io.holdfast.config.internal.naming.SettingNames;
import io.holdfast.config.internal.snapshot.SharedMap;
import io.holdfast.config.internal.snapshot.SnapshotAccess;
import io.holdfast.config.internal.snapshot.Snapshots;
import io.holdfast.config.internal.snapshot.StoredOrder;
import io.holdfast.config.internal.snapshot.StoredValue;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.Operation;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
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
              long revision, SharedMap<StoredValue> items, StoredOrder order, long staged) {
            return new ConfigSnapshot(revision, items, order, staged);
          }

          @Override
          protected StoredOrder order(ConfigSnapshot snapshot) {
            return snapshot.order;
          }

          @Override
          protected SharedMap<StoredValue> items(ConfigSnapshot snapshot) {
            return snapshot.items;
          }
        });
  }

  private final long revision;
  private final SharedMap<StoredValue> items;
  private final StoredOrder order;
  private final long staged;

  private ConfigSnapshot(
      long revision, SharedMap<StoredValue> items, StoredOrder order, long staged) {
    this.revision = revision;
    this.order = order;
    this.items = items;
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
   * Returns the keys in the order of the file that they were imported from; see {@link
   * ConfigEdit#order}. Keys without a position follow, sorted.
   *
   * @return the keys that have a value
   */
  public List<String> orderedKeys() {
    return KeyOrder.apply(List.copyOf(order.keys()), keys());
  }

  /**
   * Returns a value as text; see {@link #bytes} for the elements of lists.
   *
   * @param key the key to look up
   * @return the value, or empty if the key has none
   */
  public Optional<String> get(String key) {
    return bytes(key).map(Bytes::utf8);
  }

  /**
   * Returns a value as bytes. Unless it is stored under that name, {@code hosts[0]} is the key
   * {@code hosts.0}, or else the first element of the comma-separated {@code hosts}.
   *
   * @param key the key to look up
   * @return the value, or empty if the key has none
   */
  public Optional<Bytes> bytes(String key) {
    return stored(key)
        .or(() -> stored(SettingNames.dotted(key)))
        .or(() ->
            SettingNames.element(key, list -> stored(list).map(Bytes::utf8)).map(Bytes::utf8));
  }

  private Optional<Bytes> stored(String key) {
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
