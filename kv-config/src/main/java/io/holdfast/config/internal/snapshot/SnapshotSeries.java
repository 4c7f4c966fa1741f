package io.holdfast.config.internal.snapshot;

import io.holdfast.config.ConfigSnapshot;
import io.holdfast.config.internal.naming.KeyOrder;
import io.holdfast.config.internal.naming.OrderHeader;
import io.holdfast.kv.Entry;
import java.util.HashMap;
import java.util.Optional;

/** Makes the snapshots of a changing bucket, each from the one before. Not thread-safe. */
public final class SnapshotSeries {
  private SharedMap<Entry> entries = SharedMap.empty();
  private SharedMap<StoredValue> items = SharedMap.empty();
  private SharedMap<String> headers = SharedMap.empty();
  private StoredOrder order = StoredOrder.NONE;

  /** Returns the snapshot of the live entries {@code now}. */
  public ConfigSnapshot next(SharedMap<Entry> now, long revision) {
    var newItems = new HashMap<String, Optional<StoredValue>>();
    var newHeaders = new HashMap<String, Optional<String>>();
    for (String key : entries.replacedIn(now)) {
      Optional<Entry> entry = Optional.ofNullable(now.get(key));
      newItems.put(key, entry.map(each -> new StoredValue(each.revision(), each.value())));
      Optional<String> header =
          entry.map(each -> OrderHeader.in(each.headers())).filter(text -> !text.isEmpty());
      if (!header.equals(Optional.ofNullable(headers.get(key)))) {
        newHeaders.put(key, header);
      }
    }
    SharedMap<StoredValue> allItems = items.with(newItems);
    SharedMap<String> allHeaders = headers.with(newHeaders);
    // Assigned last, so that an error such as a full heap leaves a consistent state.
    order = newHeaders.isEmpty() ? order : new StoredOrder(() -> KeyOrder.positioned(allHeaders));
    headers = allHeaders;
    items = allItems;
    entries = now;
    return Snapshots.create(revision, items, order, 0);
  }
}
