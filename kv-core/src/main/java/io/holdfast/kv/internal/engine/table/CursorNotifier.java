package io.holdfast.kv.internal.engine.table;

import java.lang.invoke.VarHandle;
import java.util.ArrayList;
import java.util.List;

/**
 * Notifies a table's cursors of changes. Registration and {@link #upTo} are thread-safe; the rest
 * is confined to the apply thread.
 *
 * <p>A cursor issues a memory fence between registering and reading, and the writer between
 * publishing and notifying, so no wakeup is lost.
 */
final class CursorNotifier {
  private final CursorTrie cursors = new CursorTrie();
  private final List<StoredEntry> lost = new ArrayList<>();
  private volatile long upTo;

  CursorTrie cursors() {
    return cursors;
  }

  /** Returns the revision up to which all matching cursors have been notified. */
  long upTo() {
    return upTo;
  }

  /** Records an entry removed before its notification, so that cursors are still woken. */
  void recordLoss(StoredEntry stored) {
    if (stored.revision() > upTo && !cursors.isEmpty()) {
      lost.add(stored);
    }
  }

  /** Notifies cursors of entries up to {@code last}. The caller must issue a memory fence first. */
  void notifyCursors(RevisionTree index, long last) {
    if (!cursors.isEmpty()) {
      // Signal removals first: a cursor jumps to its first signal and must not skip past a removal.
      for (StoredEntry gone : lost) {
        cursors.signal(gone.key(), gone.revision());
      }
      var walk = index.walk();
      for (StoredEntry next = walk.next(upTo + 1, last);
          next != null;
          next = walk.next(next.revision() + 1, last)) {
        cursors.signal(next.key(), next.revision());
      }
    }
    lost.clear();
    upTo = last;
  }

  /** Resets notification state after a snapshot that ends at {@code last} was installed. */
  void replaced(long last) {
    lost.clear();
    upTo = last;
    wakeAll();
  }

  /** Wakes all cursors. */
  void wakeAll() {
    VarHandle.fullFence();
    cursors.signalAll();
  }
}
