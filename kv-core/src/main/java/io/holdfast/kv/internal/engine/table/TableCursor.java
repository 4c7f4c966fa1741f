package io.holdfast.kv.internal.engine.table;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.Entry;
import io.holdfast.kv.StoreClosedException;
import io.holdfast.kv.WatchOptions;
import io.holdfast.kv.internal.logging.Log;
import io.holdfast.kv.watch.KeyFilter;
import java.lang.invoke.VarHandle;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * A cursor over an {@link EntryTable}. One consumer reads, the apply thread signals, and any thread
 * may close or count.
 *
 * <p>They coordinate through {@link #signal}, which is {@link #READING} from the start of a read
 * until caught up, {@link #ARMED} while waiting, {@link #CLOSED}, or the first matching revision
 * written since the read began. Every match is thus either read or signalled, and a caught-up
 * cursor can jump directly to the signalled revision.
 */
final class TableCursor implements Cursor, Comparable<TableCursor> {
  private static final Log log = Log.of(TableCursor.class);

  private static final long READING = 0;
  private static final long ARMED = -1;
  private static final long CLOSED = -2;

  private final long number;
  private final EntryTable table;
  private final WatchOptions options;
  private final KeyFilter filter;
  private final Runnable ready;
  private final AtomicLong signal = new AtomicLong(READING);
  private final Contents contents;
  private final CursorStart start;
  private final EntryScan scan;
  private final PendingCount pendingCount;

  private volatile long position;

  /** The compaction state before this cursor skipped any entry. */
  private Losses relied = Losses.NONE;

  /** Whether the last read reached the end, so that the next can jump to the signalled revision. */
  private boolean caughtUp;

  private boolean delivered;

  /** Registers the cursor before choosing its start, so that concurrent writes are not missed. */
  static Cursor open(EntryTable table, WatchOptions options, Runnable ready) {
    return new TableCursor(table, options, ready);
  }

  @SuppressWarnings("this-escape")
  private TableCursor(EntryTable table, WatchOptions options, Runnable ready) {
    this.number = table.signals().cursors().nextNumber();
    this.table = table;
    this.options = options;
    this.ready = ready;
    this.filter = KeyFilter.of(options.filters());
    // Accept signals for all revisions until the start is known; only the first is recorded.
    this.position = 0;
    table.signals().cursors().add(this, filter);
    VarHandle.fullFence();
    PublishedState now = table.published();
    this.contents = now.contents();
    this.scan = EntryScan.of(filter, now);
    this.start = CursorStart.of(options.start(), now);
    this.position = start.position();
    this.pendingCount = new PendingCount(this::count);
  }

  /** Orders cursors by creation, which keeps simulations deterministic. */
  @Override
  public int compareTo(TableCursor other) {
    return Long.compare(number, other.number);
  }

  @Override
  public Batch read(int maxEntries, long maxBytes) {
    long notifiedUpTo = table.signals().upTo();
    long noted = takeSignal();
    if (noted == CLOSED) {
      return new Batch.Entries(List.of(), position, 0);
    }
    if (caughtUp) {
      long reached = noted == ARMED ? notifiedUpTo : noted - 1;
      position = Math.max(position, reached);
    }
    var reading = new Reading(maxEntries, maxBytes);
    while (true) {
      PublishedState now = table.published();
      long last = now.lastRevision();
      Batch end = readOn(reading, now);
      if (end != null) {
        // The next read reports the termination. Until then, mark the view as incomplete.
        return reading.entries.isEmpty() ? end : reading.batch(1);
      }
      if (!caughtUp) {
        long left = pendingCount.after(position, last, reading.entries.size());
        return reading.batch(left + countUnpublished(last));
      }
      if (reading.isComplete() || signal.compareAndSet(READING, ARMED)) {
        return reading.batch(countUnpublished(last));
      }
      noted = takeSignal();
      if (noted == CLOSED) {
        return reading.batch(0);
      }
    }
  }

  @Override
  public long pending() {
    return signal.get() == ARMED ? 0 : count(position + 1, Long.MAX_VALUE);
  }

  @Override
  public long initialRevision() {
    return start.initialRevision();
  }

  @Override
  public void close() {
    if (signal.getAndSet(CLOSED) != CLOSED) {
      table.signals().cursors().remove(this, filter);
    }
  }

  /** Signals a matching entry at {@code revision}. Apply thread only. */
  void signal(long revision) {
    while (true) {
      // Read the signal before the position, which is always set before the cursor is armed.
      long now = signal.get();
      if ((now != READING && now != ARMED) || revision <= position) {
        return;
      }
      if (signal.compareAndSet(now, revision)) {
        if (now == ARMED) {
          callReady();
        }
        return;
      }
    }
  }

  private void callReady() {
    try {
      ready.run();
    } catch (RuntimeException e) {
      log.error(
          "Could not notify a watcher of bucket '{}'; other watchers are unaffected",
          table.id().name(),
          e);
    }
  }

  private long takeSignal() {
    return signal.getAndUpdate(now -> now == CLOSED ? CLOSED : READING);
  }

  private @Nullable Batch end(PublishedState now, Losses losses, long at) {
    StoreClosedException stopped = table.stopped();
    if (stopped != null) {
      return new Batch.Stopped(stopped);
    }
    if (table.isGone()) {
      return new Batch.BucketGone();
    }
    return contents != now.contents() || start.isOvertaken(relied, losses, at, delivered)
        ? new Batch.Compacted(table.firstRevision(now))
        : null;
  }

  /**
   * Fills the batch from {@code now} and returns null, or adds nothing and returns a terminal
   * result.
   */
  private @Nullable Batch readOn(Reading reading, PublishedState now) {
    long before = position;
    int taken = reading.entries.size();
    if (before == 0) {
      relied = now.losses();
    }
    Batch end = end(now, now.losses(), before);
    if (end != null) {
      return end;
    }
    caughtUp = readOn(reading, now.lastRevision());
    // Recheck: a concurrent, possibly unpublished removal may have hidden an entry from the scan.
    Losses since = table.losses();
    end = since.equals(now.losses()) ? null : end(now, since, before);
    if (end != null) {
      reading.entries.subList(taken, reading.entries.size()).clear();
      position = before;
      caughtUp = false;
    }
    return end;
  }

  /** Reads up to {@code last}. Returns false if the batch filled up first. */
  private boolean readOn(Reading reading, long last) {
    long from = position + 1;
    for (StoredEntry next = scan.next(from, last); next != null; next = scan.next(from, last)) {
      if (delivers(next)) {
        if (reading.isFull()) {
          position = from - 1;
          return false;
        }
        reading.add(next);
      }
      from = next.revision() + 1;
    }
    position = Math.max(position, last);
    return true;
  }

  private boolean delivers(StoredEntry stored) {
    return (options.markers() || stored.isLive())
        && (!start.wantsNewestOnly(stored.revision()) || isNewest(stored));
  }

  private boolean isNewest(StoredEntry stored) {
    StoredEntry newest = contents.traces.newest(stored.key());
    return newest != null && newest.revision() == stored.revision();
  }

  /**
   * Counts matches written after {@code last}. They may have displaced unread entries, so the view
   * is incomplete without them.
   */
  private long countUnpublished(long last) {
    if (table.scan(filter).next(last + 1, Long.MAX_VALUE) == null) {
      return 0;
    }
    // Even a filtered-out marker can displace an entry.
    return Math.max(1, count(last + 1, Long.MAX_VALUE));
  }

  private long count(long from, long to) {
    EntryScan counting = table.scan(filter);
    long count = 0;
    long low = from;
    for (StoredEntry next = counting.next(low, to); next != null; next = counting.next(low, to)) {
      if (delivers(next)) {
        count++;
      }
      low = next.revision() + 1;
    }
    return count;
  }

  /** A batch being assembled. */
  private final class Reading {
    final List<Entry> entries = new ArrayList<>();
    private final int maxEntries;
    private final long maxBytes;
    private long bytes;

    Reading(int maxEntries, long maxBytes) {
      this.maxEntries = maxEntries;
      this.maxBytes = maxBytes;
    }

    /** Returns whether the requested count was reached, which tells the consumer to read again. */
    boolean isComplete() {
      return entries.size() >= maxEntries;
    }

    boolean isFull() {
      return isComplete() || (!entries.isEmpty() && bytes >= maxBytes);
    }

    void add(Entry entry) {
      Entry shown = options.values() ? entry : withoutValue(entry);
      entries.add(shown);
      bytes += shown.size();
      delivered = true;
    }

    Batch batch(long pending) {
      return new Batch.Entries(entries, position, pending);
    }
  }

  private static Entry withoutValue(Entry entry) {
    return new Entry(
        entry.bucket(),
        entry.key(),
        entry.kind(),
        entry.reason(),
        Bytes.EMPTY,
        entry.headers(),
        entry.revision(),
        entry.createdEpochNanos(),
        entry.ttl(),
        entry.owner().orElse(null));
  }
}
