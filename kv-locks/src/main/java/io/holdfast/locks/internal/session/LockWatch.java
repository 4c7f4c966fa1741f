package io.holdfast.locks.internal.session;

import io.holdfast.kv.CompactedException;
import io.holdfast.kv.Entry;
import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.Watch;
import io.holdfast.kv.WatchListener;
import io.holdfast.kv.WatchOptions;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Delivers the events of a store watch in the session's mailbox, and none after it is closed. */
public final class LockWatch implements WatchListener {
  private final Session session;
  private final Consumer<Entry> onEntry;
  private final Runnable onSynced;
  private final Runnable onGap;
  private @Nullable Watch watch;
  private boolean closed;

  private LockWatch(Session session, Consumer<Entry> onEntry, Runnable onSynced, Runnable onGap) {
    this.session = session;
    this.onEntry = onEntry;
    this.onSynced = onSynced;
    this.onGap = onGap;
  }

  /**
   * Starts a watch.
   *
   * @param onSynced called after the initial entries
   * @param onGap called if the watch ends or may have missed events
   */
  public static LockWatch open(
      Session session,
      WatchOptions options,
      Consumer<Entry> onEntry,
      Runnable onSynced,
      Runnable onGap) {
    var opened = new LockWatch(session, onEntry, onSynced, onGap);
    session.request(
        bucket -> CompletableFuture.completedStage(bucket.watch(options, opened)),
        opened::started,
        error -> opened.gap());
    return opened;
  }

  public void close() {
    closed = true;
    if (watch != null) {
      watch.close();
    }
  }

  private void started(Watch running) {
    watch = running;
    if (closed) {
      running.close();
    }
  }

  private void gap() {
    if (!closed) {
      onGap.run();
    }
  }

  @Override
  public void onEntry(Entry entry) {
    try {
      session.run(() -> {
        if (!closed) {
          onEntry.accept(entry);
        }
      });
    } catch (Error e) {
      // The store would only log it, and not deliver the entry again.
      session.failed(e);
    }
  }

  @Override
  public void onSynced(long revision) {
    session.run(() -> {
      if (!closed) {
        onSynced.run();
      }
    });
  }

  @Override
  public void onResync(CompactedException why) {
    session.run(this::gap);
  }

  @Override
  public void onClosed(HoldfastException why) {
    try {
      session.run(this::gap);
    } catch (Error e) {
      session.failed(e);
    }
  }
}
