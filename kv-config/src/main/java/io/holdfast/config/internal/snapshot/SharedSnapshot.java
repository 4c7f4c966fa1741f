package io.holdfast.config.internal.snapshot;

import io.holdfast.config.ConfigSnapshot;
import io.holdfast.config.internal.naming.KeyOrder;
import io.holdfast.config.internal.naming.SettingNames;
import io.holdfast.kv.Bytes;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** A snapshot that shares its unchanged entries with its predecessor. Immutable. */
final class SharedSnapshot implements ConfigSnapshot {
  final SharedMap<StoredValue> items;
  final StoredOrder order;
  private final long revision;
  private final long staged;

  SharedSnapshot(long revision, SharedMap<StoredValue> items, StoredOrder order, long staged) {
    this.revision = revision;
    this.order = order;
    this.items = items;
    this.staged = staged;
  }

  @Override
  public long revision() {
    return revision;
  }

  @Override
  public long staged() {
    return staged;
  }

  @Override
  public Set<String> keys() {
    return items.keySet();
  }

  @Override
  public List<String> orderedKeys() {
    return KeyOrder.apply(List.copyOf(order.keys()), keys());
  }

  @Override
  public Optional<String> get(String key) {
    return bytes(key).map(Bytes::utf8);
  }

  @Override
  public Optional<Bytes> bytes(String key) {
    return stored(key)
        .or(() -> stored(SettingNames.dotted(key)))
        .or(() ->
            SettingNames.element(key, list -> stored(list).map(Bytes::utf8)).map(Bytes::utf8));
  }

  private Optional<Bytes> stored(String key) {
    return Optional.ofNullable(items.get(key)).map(StoredValue::value);
  }

  @Override
  public String toString() {
    return items.size() + " keys at revision " + revision;
  }
}
