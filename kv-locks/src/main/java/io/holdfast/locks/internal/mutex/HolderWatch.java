package io.holdfast.locks.internal.mutex;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.Entry;
import io.holdfast.kv.WatchOptions;
import io.holdfast.kv.internal.ReopeningWatch;
import io.holdfast.kv.internal.thread.Mailbox;
import io.holdfast.kv.internal.time.ListenerCall;
import io.holdfast.locks.HolderObserver;
import io.holdfast.locks.Observation;
import io.holdfast.locks.internal.protocol.LockKeys;
import io.holdfast.locks.internal.protocol.LockRecord;
import io.holdfast.locks.internal.session.Session;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reports a lock's holder to an observer, and reopens the watch when it fails. The observer runs in
 * its own mailbox; all state but {@code closed} is confined to the session's mailbox.
 */
public final class HolderWatch implements Observation, ReopeningWatch.Listener {

  private final Consumer<HolderWatch> onClose;
  private final Session session;
  private final HolderObserver observer;
  private final ListenerCall calls;
  private final Mailbox callbacks;
  private final ReopeningWatch watch;
  private @Nullable Entry last;
  private boolean seen;
  private boolean reportedFree;

  /** Whether the next entry may be older than the last, as after restoring an old copy. */
  private boolean mayGoBack;

  private volatile boolean closed;

  public HolderWatch(
      Session session, LockKeys keys, HolderObserver observer, Consumer<HolderWatch> onClose) {
    this.session = session;
    this.onClose = onClose;
    this.observer = observer;
    this.calls = new ListenerCall("lock '" + keys.name() + "'", session.scheduler.clock());
    this.callbacks = new Mailbox(session.scheduler);
    this.watch =
        session.watch("Cannot observe '" + keys.name() + "'", WatchOptions.key(keys.lock()), this);
  }

  /** Has the current holder reported again, because an error may have swallowed a change. */
  public void forgetReported() {
    last = null;
    reportedFree = false;
  }

  public void open() {
    if (!closed) {
      watch.start();
    }
  }

  @Override
  public void onStart(Bucket bucket) {
    seen = false;
  }

  @Override
  public void onEntry(Entry entry) {
    seen = true;
    // A reopened watch repeats the current entry.
    int order = last == null ? 1 : entry.token().compareTo(last.token());
    boolean known = order == 0 || (order < 0 && !mayGoBack);
    mayGoBack = false;
    if (known) {
      return;
    }
    boolean renewed = last != null && isRenewal(last, entry);
    last = entry;
    if (entry.isMarker()) {
      free();
    } else if (!renewed) {
      reportedFree = false;
      var holder = LockRecord.holder(entry);
      notifyListener(() -> observer.onHolder(holder));
    }
  }

  /** Detects the renewals that rewrite a lock entry on plain NATS. */
  private static boolean isRenewal(Entry before, Entry now) {
    return !before.isMarker()
        && LockRecord.token(before).equals(LockRecord.token(now))
        && before.value().equals(now.value());
  }

  @Override
  public void onSynced(long revision) {
    if (!seen) {
      free();
    }
  }

  private void free() {
    if (!reportedFree) {
      reportedFree = true;
      notifyListener(observer::onFree);
    }
  }

  @Override
  public void onGap(boolean historyLost) {
    mayGoBack |= historyLost;
  }

  private void notifyListener(Runnable call) {
    callbacks.execute(() -> {
      if (!closed) {
        calls.tell("a change of its holder", call);
      }
    });
  }

  @Override
  public void close() {
    closed = true;
    session.post(() -> {
      onClose.accept(this);
      watch.stop();
    });
  }
}
