package io.holdfast.locks.internal.session;

import io.holdfast.kv.Entry;
import io.holdfast.kv.Listing;
import io.holdfast.kv.WatchOptions;
import io.holdfast.locks.internal.protocol.LockKeys;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A copy of a busy lock and its tickets on plain NATS, shared by a client's waiters. A listing
 * there reads every recent deletion marker, so one watch replaces the listings while the lock
 * changes hands. It closes when the queue stands still, because it receives every waiter's
 * renewals. Confined to the session's mailbox.
 */
public final class PlainQueue {
  private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(1);

  private final Session session;
  private final LockKeys keys;
  private final Map<String, Entry> live = new HashMap<>();
  private final Set<Waiter> waiters = new LinkedHashSet<>();
  private @Nullable LockWatch watch;
  private long revision;
  private long lockMarker;
  private boolean synced;
  private boolean moved;
  private boolean closed;

  /** A waiter that follows the copy. */
  public interface Waiter {
    /** The copy is complete for the first time. */
    void onSynced();

    /** A later event has been applied to the copy. */
    void onEntry(Entry entry);

    /** The copy is no longer updated, and may have missed an event or an expiry. */
    void onClosed();
  }

  private PlainQueue(Session session, LockKeys keys) {
    this.session = session;
    this.keys = keys;
  }

  /** Adds a waiter to the session's copy of a lock, which is opened if necessary. */
  public static PlainQueue join(Session session, LockKeys keys, Waiter waiter) {
    PlainQueue queue = session.plainQueues.get(keys.lock());
    if (queue == null) {
      queue = new PlainQueue(session, keys);
      session.plainQueues.put(keys.lock(), queue);
      queue.open();
    }
    queue.waiters.add(waiter);
    return queue;
  }

  private void open() {
    var options = WatchOptions.matching(keys.lock(), keys.tickets()).withoutValues();
    // Posted, so that a store that answers at once does not call a waiter before it has joined.
    session.post(() -> {
      if (!closed) {
        watch = LockWatch.open(session, options, this::apply, this::synced, this::close);
        session.afterUnlessClosed(IDLE_TIMEOUT, this::closeIfIdle);
      }
    });
  }

  public void leave(Waiter waiter) {
    waiters.remove(waiter);
  }

  /** Returns the live entries, or null until the initial ones have arrived. */
  public @Nullable Listing<Entry> listing() {
    return synced ? new Listing<>(List.copyOf(live.values()), revision) : null;
  }

  /** Returns the lock entry, unless the lock is free. */
  public Optional<Entry> lock() {
    return Optional.ofNullable(live.get(keys.lock()));
  }

  /** Returns the revision of the marker that freed the lock, or 0 if there is none. */
  public long lockMarker() {
    return lockMarker;
  }

  private void apply(Entry entry) {
    revision = Math.max(revision, entry.revision());
    if (entry.isMarker()) {
      live.remove(entry.key());
      moved = true;
    } else {
      live.put(entry.key(), entry);
    }
    if (entry.key().equals(keys.lock())) {
      lockMarker = entry.isMarker() ? entry.revision() : 0;
    }
    if (synced) {
      List.copyOf(waiters).forEach(waiter -> waiter.onEntry(entry));
    }
  }

  private void synced() {
    synced = true;
    List.copyOf(waiters).forEach(Waiter::onSynced);
  }

  private void closeIfIdle() {
    if (moved && !closed) {
      moved = false;
      session.afterUnlessClosed(IDLE_TIMEOUT, this::closeIfIdle);
    } else {
      close();
    }
  }

  /** Stops following the lock. The next {@link #join} reads it again. */
  public void close() {
    if (closed) {
      return;
    }
    closed = true;
    session.plainQueues.remove(keys.lock());
    if (watch != null) {
      watch.close();
    }
    var left = List.copyOf(waiters);
    waiters.clear();
    left.forEach(Waiter::onClosed);
  }
}
