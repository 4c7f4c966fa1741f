package io.holdfast.kv;

import io.holdfast.kv.internal.logging.Log;
import org.slf4j.event.Level;

/**
 * Receives the events of a watch. Calls are made one at a time, in order, on the store's callback
 * threads with no lock held. A listener may block, which delays only its own watch. Exceptions are
 * logged and do not stop the watch.
 */
@FunctionalInterface
public interface WatchListener {
  /**
   * Receives a matching entry. Entries arrive in revision order, at most once each. An entry is
   * skipped only if a later entry of the same key is delivered.
   *
   * @param entry the value or marker
   */
  void onEntry(Entry entry);

  /**
   * Signals that the initial entries have been delivered. Called once at the start and once per
   * resync, even if nothing matched.
   *
   * @param revision the revision up to which delivery is complete
   */
  default void onSynced(long revision) {}

  /**
   * Signals that no entries are pending. The entries received so far form a consistent view with no
   * partial transaction. Not called while entries arrive continuously.
   *
   * @param revision the bucket revision of that view
   */
  default void onCaughtUp(long revision) {}

  /**
   * Signals that undelivered history was compacted. Discard any state derived from this watch. The
   * newest entry of each matching key follows, then {@link #onSynced}.
   *
   * @param reason describes the missing history
   */
  default void onResync(CompactedException reason) {}

  /**
   * Signals that the watch has failed permanently. Not called after {@link Watch#close}. The
   * default logs a warning, unless the application has closed the store.
   *
   * @param reason the failure
   */
  default void onClosed(HoldfastException reason) {
    Log.of(WatchListener.class)
        .at(
            reason instanceof StoreClosedException ? Level.DEBUG : Level.WARN,
            "A watch has ended, and its listener {} will receive no more entries: {}."
                + " Override WatchListener.onClosed to start a new watch",
            getClass().getName(),
            reason.getMessage());
  }
}
