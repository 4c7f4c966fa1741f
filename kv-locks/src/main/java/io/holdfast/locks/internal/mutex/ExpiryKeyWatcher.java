package io.holdfast.locks.internal.mutex;

import io.holdfast.kv.Entry;
import io.holdfast.locks.internal.session.KeyWatcher;
import io.holdfast.locks.internal.session.Session;
import java.util.List;
import java.util.function.Consumer;

/**
 * A watcher for plain NATS, which may not report expiry. A live key is renewed every third of its
 * TTL, so after half a TTL without an event the waiter polls frequently.
 */
final class ExpiryKeyWatcher extends KeyWatcher {
  private static final int POLLS_PER_TTL = 10;

  private boolean renewalOverdue;
  private String awaited = "";

  ExpiryKeyWatcher(Session session, Consumer<Entry> onChange, Runnable onPoll) {
    super(session, onChange, onPoll, onPoll);
  }

  /**
   * Waits for a change of {@code key}.
   *
   * @param urgent whether to poll frequently until the first renewal is seen, because the key may
   *     already be about to expire and nothing else keeps the lock from being granted
   */
  void waitFor(String key, long revision, boolean urgent) {
    await(key, urgent);
    waitFor(List.of(key), revision);
  }

  /** Like {@link #waitFor(String, long, boolean)}, but the events come through {@link #offer}. */
  void follow(String key, long revision, boolean urgent) {
    await(key, urgent);
    pollOnly(revision);
  }

  /** Handles an event of a shared watch if it concerns the awaited key. */
  void offer(Entry entry) {
    if (entry.key().equals(awaited)) {
      onEntry(entry);
    }
  }

  private void await(String key, boolean urgent) {
    if (!key.equals(awaited)) {
      awaited = key;
      renewalOverdue = urgent;
    }
  }

  @Override
  protected void onEntry(Entry entry) {
    renewalOverdue = false;
    schedulePoll();
    super.onEntry(entry);
  }

  @Override
  protected void schedulePoll() {
    schedule(
        session.options.leaseTtl().dividedBy(renewalOverdue ? POLLS_PER_TTL : 2),
        () -> {
          renewalOverdue = true;
          schedulePoll();
          poll();
        });
  }
}
