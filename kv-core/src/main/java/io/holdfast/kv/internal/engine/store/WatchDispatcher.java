package io.holdfast.kv.internal.engine.store;

import io.holdfast.kv.CompactedException;
import io.holdfast.kv.Entry;
import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.Watch;
import io.holdfast.kv.WatchListener;
import io.holdfast.kv.WatchOptions;
import io.holdfast.kv.WatchOptions.Start;
import io.holdfast.kv.internal.engine.table.BucketView;
import io.holdfast.kv.internal.engine.table.Cursor;
import io.holdfast.kv.internal.engine.table.StoreView;
import io.holdfast.kv.internal.logging.Log;
import io.holdfast.kv.internal.thread.Mailbox;
import io.holdfast.kv.internal.time.ListenerCall;
import io.holdfast.kv.time.Clock;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Delivers entries from a cursor to a listener, one batch per task, until the cursor is caught up
 * (guarantees G20, G22, G24).
 *
 * <p>Tasks run serially in {@link #mailbox}. Only {@link #ended}, {@link #revision} and {@link
 * #due} are shared. {@link #ended} is checked before each listener call, so {@link #close}
 * suppresses all calls that have not passed that check.
 */
final class WatchDispatcher implements Watch {
  private static final int ENTRIES_PER_TURN = 256;

  private static final Log log = Log.of(WatchDispatcher.class);

  private final String bucket;
  private final StoreView view;
  private final WatchListener listener;
  private final ListenerCall calls;
  private final StoreListener events;
  private final Consumer<WatchDispatcher> onEnd;
  private final Mailbox mailbox;

  private WatchOptions options;
  private @Nullable Cursor cursor;
  private boolean synced;

  /** Whether entries have been delivered since the last caught-up notification. */
  private boolean caughtUpPending;

  private volatile boolean ended;
  private volatile long revision;

  /** Set if an error may have swallowed entries or a wake-up. */
  private volatile boolean damaged;

  /**
   * The number of queued or running delivery tasks; zero means caught up. Incremented on the apply
   * thread before a write is acknowledged.
   */
  private final AtomicInteger due = new AtomicInteger();

  WatchDispatcher(
      String bucket,
      WatchOptions options,
      WatchListener listener,
      StoreView view,
      Clock clock,
      Executor callbacks,
      StoreListener events,
      Consumer<WatchDispatcher> onEnd) {
    this.bucket = bucket;
    this.options = options;
    this.listener = listener;
    this.view = view;
    this.calls = new ListenerCall("bucket '" + bucket + "'", clock);
    this.events = events;
    this.onEnd = onEnd;
    this.mailbox = new Mailbox(callbacks, error -> damaged = true);
  }

  @Override
  public long revision() {
    return revision;
  }

  /** Returns an upper bound on the lag in revisions, including revisions that do not match. */
  long lag() {
    BucketView seen = due.get() > 0 ? view.bucket(bucket) : null;
    return seen == null ? 0 : Math.max(0, seen.lastRevision() - revision);
  }

  @Override
  public void close() {
    if (ended) {
      return;
    }
    ended = true;
    onEnd.accept(this);
    mailbox.execute(this::closeCursor);
  }

  /** Starts delivery. Call after the read barrier completes. */
  void start() {
    mailbox.execute(this::open);
  }

  /** Stops the watch and notifies the listener. */
  void end(HoldfastException reason) {
    mailbox.execute(() -> endNow(reason));
  }

  /** Resynchronizes the watch if an error has interrupted it. */
  void recover() {
    if (damaged) {
      wake();
    }
  }

  private void open() {
    BucketView found = view.bucket(bucket);
    if (found == null) {
      endNow(OutcomeMapper.noBucket(bucket));
    } else if (!ended) {
      cursor = found.open(options, this::wake);
      wake();
    }
  }

  private void wake() {
    due.incrementAndGet();
    mailbox.execute(this::runOnce);
  }

  private void runOnce() {
    try {
      readBatch();
    } finally {
      due.decrementAndGet();
    }
  }

  private void readBatch() {
    if (damaged && !ended) {
      damaged = false;
      resync(revision + 1);
      return;
    }
    if (ended || cursor == null) {
      return;
    }
    Cursor.Batch batch = cursor.read(ENTRIES_PER_TURN, Long.MAX_VALUE);
    switch (batch) {
      case Cursor.Batch.Entries found -> deliver(found, cursor.initialRevision());
      case Cursor.Batch.Compacted lost -> resync(lost.oldestRevision());
      case Cursor.Batch.Stopped stopped -> endNow(stopped.why());
      default -> endNow(OutcomeMapper.noBucket(bucket));
    }
  }

  private void deliver(Cursor.Batch.Entries found, long initialRevision) {
    for (Entry entry : found.entries()) {
      call(entry.key(), () -> listener.onEntry(entry));
      if (ended) {
        return;
      }
      revision = Math.max(revision, entry.revision());
    }
    revision = Math.max(revision, found.position());
    caughtUpPending |= !found.entries().isEmpty();
    // The view is incomplete while entries are pending: one may supersede an entry that was
    // skipped.
    if (found.pending() == 0) {
      notifyCaughtUp(found.position(), initialRevision);
    }
    if (!found.entries().isEmpty()) {
      wake();
    }
  }

  private void notifyCaughtUp(long position, long initialRevision) {
    if (!synced) {
      synced = true;
      call("a sync notification", () -> listener.onSynced(Math.max(initialRevision, position)));
    }
    if (caughtUpPending) {
      caughtUpPending = false;
      call("a sync notification", () -> listener.onCaughtUp(position));
    }
  }

  private void resync(long oldestRevision) {
    var reason = new CompactedException(bucket, oldestRevision);
    log.info(
        "Resynchronizing a watch of bucket '{}' at revision {}: {}",
        bucket,
        revision,
        reason.getMessage());
    events.resynced();
    closeCursor();
    synced = false;
    caughtUpPending = false;
    options = options.from(Start.LATEST);
    call("a resync notification", () -> listener.onResync(reason));
    open();
  }

  private void endNow(HoldfastException reason) {
    closeCursor();
    if (!ended) {
      call("the close notification", () -> listener.onClosed(reason));
      ended = true;
      onEnd.accept(this);
    }
  }

  private void closeCursor() {
    if (cursor != null) {
      cursor.close();
      cursor = null;
    }
  }

  private void call(String event, Runnable listenerCall) {
    if (!ended) {
      calls.tell(event, listenerCall);
    }
  }
}
