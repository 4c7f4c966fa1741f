package io.holdfast.net.remote.internal.watch;

import io.holdfast.kv.Entry;
import io.holdfast.kv.Listing;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Keeps the latest entry of each live key, and only counts the other messages. Not thread-safe. */
final class LiveEntries implements ConsumerListing.Sink {
  private final Map<String, Entry> byKey = new LinkedHashMap<>();
  private long messages;
  private @Nullable Entry newest;

  @Override
  public void accept(Entry entry) {
    messages++;
    newest = entry;
    // Remove first to keep the map in revision order.
    byKey.remove(entry.key());
    if (!entry.isMarker()) {
      byKey.put(entry.key(), entry);
    }
  }

  @Override
  public void clear() {
    byKey.clear();
    messages = 0;
    newest = null;
  }

  Listing<Entry> at(long revision) {
    return new Listing<>(List.copyOf(byKey.values()), revision);
  }

  /** Includes markers and replaced entries. */
  long messages() {
    return messages;
  }

  /** Returns the last message, which may be a marker. */
  @Nullable Entry newest() {
    return newest;
  }
}
