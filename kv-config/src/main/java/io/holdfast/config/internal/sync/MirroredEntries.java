package io.holdfast.config.internal.sync;

import io.holdfast.config.internal.snapshot.SharedMap;
import io.holdfast.kv.Entry;
import io.holdfast.kv.Listing;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The live entries of a bucket: a listing plus later watch events. A watch delivers a transaction
 * one entry at a time, so entries are buffered until it has caught up. Not thread-safe.
 */
final class MirroredEntries {
  private @Nullable SharedMap<Entry> live;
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
  SharedMap<Entry> rebuild(Listing<Entry> listing) {
    SharedMap<Entry> listed = apply(listing.items(), SharedMap.empty(), -1);
    SharedMap<Entry> found = apply(sinceRequest, listed, listing.revision());
    sinceRequest.clear();
    listingInFlight = false;
    buffered.removeIf(entry -> entry.revision() <= listing.revision());
    live = found;
    revision = Math.max(revision, listing.revision());
    return found;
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
  @Nullable SharedMap<Entry> caughtUp(long upTo) {
    if (live == null) {
      return null;
    }
    live = apply(buffered, live, revision);
    if (listingInFlight) {
      sinceRequest.addAll(buffered);
    }
    buffered.clear();
    revision = Math.max(revision, upTo);
    return live;
  }

  /** Returns the revision of the entries, or 0 before the first listing. */
  long revision() {
    return revision;
  }

  /** Copies the entries. */
  Listing<Entry> listing() {
    return new Listing<>(live == null ? List.of() : List.copyOf(live.values()), revision);
  }

  /** Skips the events up to {@code known}, which are already applied or superseded. */
  private static SharedMap<Entry> apply(List<Entry> events, SharedMap<Entry> to, long known) {
    var changes = new HashMap<String, Optional<Entry>>();
    for (Entry entry : events) {
      if (entry.revision() > known) {
        changes.put(entry.key(), entry.isMarker() ? Optional.empty() : Optional.of(entry));
      }
    }
    return to.with(changes);
  }
}
