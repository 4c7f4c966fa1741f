package io.holdfast.config;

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
final class FollowedEntries {
  private @Nullable SortedMap<String, Entry> live;
  private long revision;
  private final List<Entry> waiting = new ArrayList<>();

  /** Entries applied while a listing was in flight, which that listing may not include. */
  private final List<Entry> sinceAsked = new ArrayList<>();

  private boolean asked;

  /** Records that a listing was requested. It will include every entry delivered so far. */
  void listingAsked() {
    asked = true;
    sinceAsked.clear();
  }

  /**
   * Rebuilds the entries from {@code listing} and later events, which drops keys that expired
   * silently. Entries of incomplete transactions stay buffered.
   */
  Listing<Entry> begin(Listing<Entry> listing) {
    var found = new TreeMap<String, Entry>();
    listing.items().forEach(entry -> found.put(entry.key(), entry));
    take(sinceAsked, found, listing.revision());
    sinceAsked.clear();
    asked = false;
    waiting.removeIf(entry -> entry.revision() <= listing.revision());
    live = found;
    revision = Math.max(revision, listing.revision());
    return shown(found);
  }

  /** Discards all state, because the bucket may have been recreated. */
  void forget() {
    live = null;
    revision = 0;
    waiting.clear();
    sinceAsked.clear();
  }

  /** Buffers a watch event. */
  void add(Entry entry) {
    waiting.add(entry);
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
    take(waiting, entries, revision);
    if (asked) {
      sinceAsked.addAll(waiting);
    }
    waiting.clear();
    revision = Math.max(revision, upTo);
    return shown(entries);
  }

  private Listing<Entry> shown(SortedMap<String, Entry> entries) {
    return new Listing<>(List.copyOf(entries.values()), revision);
  }

  private static void take(List<Entry> told, SortedMap<String, Entry> into, long known) {
    for (Entry entry : told) {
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
