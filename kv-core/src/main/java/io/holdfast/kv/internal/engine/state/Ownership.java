package io.holdfast.kv.internal.engine.state;

import io.holdfast.kv.LeaseRef;
import io.holdfast.kv.internal.engine.table.EntryTable;
import io.holdfast.kv.internal.engine.table.StoredEntry;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/**
 * Tracks lease ownership in a bucket. Any key can act as a lease from its creation to its removal,
 * at which point the keys it owns are removed too. Callers update the table first, because it
 * determines which leases are alive.
 */
final class Ownership {
  private final EntryTable table;
  private final OwnedKeys owned = new OwnedKeys();

  Ownership(EntryTable table) {
    this.table = table;
  }

  boolean isAlive(LeaseRef lease) {
    StoredEntry newest = table.newest(lease.key());
    return newest != null && newest.isLive() && newest.birth() == lease.revision();
  }

  /** Indexes an entry loaded from a snapshot. */
  void restored(StoredEntry stored) {
    LeaseRef owner = stored.owner().orElse(null);
    StoredEntry newest = owner == null ? null : table.newest(stored.key());
    if (owner != null && newest != null && newest.revision() == stored.revision()) {
      owned.add(owner, stored.key());
    }
  }

  /** Updates ownership after {@code stored} has replaced {@code before} as the newest entry. */
  void written(@Nullable StoredEntry before, StoredEntry stored) {
    LeaseRef owner = stored.owner().orElse(null);
    if (before != null && before.isLive()) {
      if (stored.kind().isMarker()) {
        ended(before);
      } else {
        changeOwner(before, owner);
      }
    }
    if (owner != null) {
      own(owner, stored.key());
    }
  }

  /** Updates ownership after the current value of a key was removed. */
  void ended(StoredEntry live) {
    LeaseRef owner = live.owner().orElse(null);
    if (owner != null) {
      owned.remove(owner, live.key());
    }
    if (live.birth() > 0) {
      owned.recordEnded(new LeaseRef(live.key(), live.birth()));
    }
  }

  /** Updates ownership after an older value has become the newest again. */
  void surfaced(StoredEntry again) {
    LeaseRef owner = again.owner().orElse(null);
    if (owner != null) {
      own(owner, again.key());
    }
  }

  /** Returns the next ended lease that still owns keys, or null. */
  @Nullable LeaseRef nextEnded() {
    return owned.nextEnded();
  }

  /** Removes and returns the keys of {@code owner} in sorted order. */
  SortedSet<String> take(LeaseRef owner) {
    return owned.take(owner);
  }

  private void changeOwner(StoredEntry before, @Nullable LeaseRef owner) {
    LeaseRef oldOwner = before.owner().orElse(null);
    if (oldOwner != null && !oldOwner.equals(owner)) {
      owned.remove(oldOwner, before.key());
    }
  }

  /** Attaches a key to a lease, scheduling its removal if the lease has already ended. */
  private void own(LeaseRef owner, String key) {
    owned.add(owner, key);
    if (!isAlive(owner)) {
      owned.recordEnded(owner);
    }
  }
}
