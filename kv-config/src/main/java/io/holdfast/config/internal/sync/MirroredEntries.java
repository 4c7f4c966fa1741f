package io.holdfast.config.internal.sync;

import io.holdfast.kv.Entry;
import io.holdfast.kv.Listing;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The live entries of a bucket: a listing plus later watch events. A watch delivers a transaction
 * one entry at a time, so entries are buffered until it has caught up. Not thread-safe.
 */
final class MirroredEntries {
  private @Nullable SortedMap<String, Entry> live;
  private long revision;
  private final List<Entry> buffered = new ArrayList<>();

  /** Entries applied while a listing was in flight, which that listing may not include. */
  private final List<Entry> sinceRequest = new ArrayList<>();

  private boolean listingInFlight;

  /** Records that a listing was requested. It will include every entry delivered so far. */
  void listingRequested() {
    listingInFlight = true;
    sinceRequest.clear();
  }

  /**
   * Rebuilds the entries from {@code listing} and later events, which drops keys that expired
   * silently. Entries of incomplete transactions stay buffered.
   */
  Listing<Entry> rebuild(Listing<Entry> listing) {
    var found = new TreeMap<String, Entry>();
    listing.items().forEach(entry -> found.put(entry.key(), entry));
    apply(sinceRequest, found, listing.revision());
    sinceRequest.clear();
    listingInFlight = false;
    buffered.removeIf(entry -> entry.revision() <= listing.revision());
    live = found;
    revision = Math.max(revision, listing.revision());
    return toListing(found);
  }

  /** Discards all state, because the bucket may have been recreated. */
  void reset() {
    live = null;
    revision = 0;
    buffered.clear();
    sinceRequest.clear();
  }

  /** Buffers a watch event. */
  void add(Entry entry) {
    buffered.add(entry);
  }

  /**
   * Applies the buffered events and returns the entries at {@code upTo}, or null before the first
   * listing.
   */
  @Nullable Listing<Entry> caughtUp(long upTo) {
    SortedMap<String, Entry> entries = live;
    if (entries == null) {
      return null;
    }
    apply(buffered, entries, revision);
    if (listingInFlight) {
      sinceRequest.addAll(buffered);
    }
    buffered.clear();
    revision = Math.max(revision, upTo);
    return toListing(entries);
  }

  private Listing<Entry> toListing(SortedMap<String, Entry> entries) {
    return new Listing<>(List.copyOf(entries.values()), revision);
  }

  private static void apply(List<Entry> events, SortedMap<String, Entry> into, long known) {
    for (Entry entry : events) {
      if (entry.revision() <= known) {
        continue; // Already applied or superseded.
      }
      if (entry.isMarker()) {
        into.remove(entry.key());
      } else {
        into.put(entry.key(), entry);
      }
    }
  }
}
