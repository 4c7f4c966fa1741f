package io.holdfast.raft.internal.storage.log;

import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.internal.logging.Log;
import io.holdfast.raft.internal.storage.DamagedFileException;
import io.holdfast.raft.internal.storage.DiskFullException;
import io.holdfast.raft.internal.storage.FaultLatch;
import io.holdfast.raft.internal.storage.FileScrub;
import io.holdfast.raft.internal.storage.Fsync;
import io.holdfast.raft.internal.storage.LogRecord;
import io.holdfast.raft.internal.storage.StorageFaultException;
import io.holdfast.raft.internal.storage.WriteCount;
import io.holdfast.raft.internal.storage.log.LogRecovery.Recovered;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The on-disk Raft log: consecutive records in preallocated segments, with one sync per batch
 * (guarantees G8 to G12, G16; ADR 004).
 *
 * <p>Writes are serialized, and reads may run concurrently. A record is visible once its append
 * returns. A read that overlaps a truncation sees the log either before or after it.
 *
 * <p>Reads tolerate interrupts and preserve the flag. Interrupting a write is a fatal fault,
 * because its result is unknown.
 *
 * <p>After a {@link StorageFaultException} or {@link DamagedFileException}, all later calls fail.
 * {@code StorageScope.onFault} is notified before the first failing call returns.
 */
public final class SegmentedLog implements AutoCloseable {
  private static final Log LOG = Log.of(SegmentedLog.class);

  private final Path folder;
  private final LogOptions options;
  private final FaultLatch latch;
  private final LogIndex index;

  private final PositionFile position;

  private final SegmentAllocator allocator;
  private final @Nullable LogMaintainer maintainer;
  private final ReentrantLock writing = new ReentrantLock();

  // Guarded by the lock.
  private final SegmentChain chain;
  private boolean closed;

  private final WriteCount writes = new WriteCount();

  private SegmentedLog(Path folder, LogOptions options, FaultLatch latch, Recovered recovered) {
    this.folder = folder;
    this.options = options;
    this.latch = latch;
    this.position = new PositionFile(folder, options.scope(), latch);
    this.index = recovered.index();
    this.allocator = new SegmentAllocator(folder, options, latch, recovered.segments());
    this.chain = new SegmentChain(options, index, allocator, recovered.segments());
    this.maintainer =
        options.markAfterIdle().isZero()
            ? null
            : new LogMaintainer(this, writes, options.markAfterIdle());
  }

  /**
   * Opens a log, or creates one if the scope allows. Verifies every sector, and discards and logs a
   * torn last batch.
   *
   * @throws DamagedFileException on any other corruption; nothing is modified
   * @throws StorageFaultException if the disk fails
   * @throws DiskFullException if there is no space for the first segment
   */
  public static SegmentedLog open(Path folder, LogOptions options) {
    var latch = new FaultLatch(options.scope().onFault());
    var log =
        new SegmentedLog(
            folder, options, latch, new LogRecovery(folder, options.scope()).run(latch));
    try {
      log.chain.begin();
    } catch (DiskFullException | StorageFaultException e) {
      log.chain.close();
      throw e;
    }
    if (log.maintainer != null) {
      log.maintainer.start();
    }
    return log;
  }

  /** Returns the first index, or the next index if empty. Always at least 1. */
  public long firstIndex() {
    return index.first();
  }

  /** Returns the last index, or {@code firstIndex() - 1} if empty. */
  public long lastIndex() {
    return index.next() - 1;
  }

  /** Returns a record's term from memory, or 0 if the index is not in the log. */
  public long termAt(long index) {
    latch.check();
    return this.index.termAt(index);
  }

  /**
   * Returns a verified record, or null if the index is not in the log.
   *
   * @throws DamagedFileException if it is corrupt or unreadable
   */
  public @Nullable LogRecord read(long index) {
    latch.check();
    var location = this.index.locate(index);
    if (location == null) {
      return null;
    }
    try {
      return location.segment().read(location, index);
    } catch (DamagedFileException e) {
      throw latch.damaged(e);
    } catch (IOException e) {
      if (this.index.locate(index) == null) {
        return null; // truncated meanwhile, and its file is gone
      }
      throw latch.damaged(
          new DamagedFileException(
              location.segment().path(), 0, "record " + index + " cannot be read: " + e, e));
    }
  }

  /**
   * Appends records atomically, and syncs them unless the mode is {@link Fsync#RELAXED}.
   *
   * @throws IllegalArgumentException if the indexes are not consecutive
   * @throws DiskFullException if there is no space; nothing is written and the call can be retried
   * @throws StorageFaultException if the disk fails, which is fatal and leaves the outcome unknown
   */
  public void append(List<LogRecord> batch) {
    if (batch.isEmpty()) {
      return;
    }
    int sectors = FrameEncoder.sectorsOf(batch);
    change(() -> appendLocked(batch, sectors));
  }

  private void appendLocked(List<LogRecord> batch, int sectors) throws IOException {
    long expected = index.next();
    for (var each : batch) {
      if (each.index() != expected) {
        throw new IllegalArgumentException(
            "cannot append record %s to %s, expected %s".formatted(each.index(), folder, expected));
      }
      expected++;
    }
    var segment = chain.roomFor(sectors);
    int position = chain.write(batch, sectors);
    if (options.fsync() == Fsync.SYNC) {
      segment.sync();
    }
    for (var each : batch) {
      int length = FrameEncoder.recordBytes(each);
      index.add(new LogIndex.Location(segment, position, length, each.term(), each.kind()));
      position += length;
    }
  }

  /**
   * Drops the records before {@code firstKept}, durably; files that hold nothing else are deleted.
   * A {@code firstKept} beyond the end works as {@link #reset}.
   */
  public void truncateBefore(long firstKept) {
    change(() -> {
      if (firstKept > index.next()) {
        resetLocked(firstKept);
      } else if (firstKept > index.first()) {
        chain.control(FrameKind.TRUNCATE_BEFORE, firstKept);
        index.truncateBefore(firstKept);
        chain.dropUnused();
      }
    });
  }

  /**
   * Durably drops the records after {@code lastKept}, which must be at least {@code firstIndex() -
   * 1}.
   */
  public void truncateAfter(long lastKept) {
    change(() -> {
      if (lastKept < index.first() - 1) {
        throw new IllegalArgumentException(
            "cannot truncate %s after record %s, expected %s or more"
                .formatted(folder, lastKept, index.first() - 1));
      }
      if (lastKept < index.next() - 1) {
        chain.control(FrameKind.TRUNCATE_AFTER, lastKept);
        index.truncateAfter(lastKept);
      }
    });
  }

  /** Durably drops all records and continues at {@code nextIndex}. */
  public void reset(long nextIndex) {
    if (nextIndex < 1) {
      throw new IllegalArgumentException(
          "cannot reset %s to record %s, expected 1 or more".formatted(folder, nextIndex));
    }
    change(() -> resetLocked(nextIndex));
  }

  private void resetLocked(long nextIndex) throws IOException {
    chain.control(FrameKind.RESET, nextIndex);
    index.reset(nextIndex);
    chain.dropUnused();
  }

  /** Visits all records of one kind in order. Used to load configurations at startup. */
  public void forEach(int kind, Consumer<LogRecord> visitor) {
    for (long at = index.nextOfKind(kind, 1);
        at < index.next();
        at = index.nextOfKind(kind, at + 1)) {
      var found = read(at);
      if (found != null) {
        visitor.accept(found);
      }
    }
  }

  /**
   * Verifies all segments concurrently with other operations (guarantee G12). {@code ScrubPass} is
   * the incremental alternative.
   *
   * @throws DamagedFileException on corruption, which is fatal
   */
  public void scrub() {
    latch.check();
    for (var file : scrubbing()) {
      try (file) {
        while (file.next() > 0) {
          // Each call verifies one chunk.
        }
      }
    }
  }

  /** Returns an incremental scrub for each segment and for the recorded position. */
  public List<FileScrub> scrubbing() {
    var files =
        new ArrayList<>(new LogScrub(writing, chain, options.scope().disk(), latch).files());
    files.addAll(position.scrubbing());
    return files;
  }

  /**
   * Returns whether there is space for the next segment and snapshot. If not, callers should reject
   * growth before {@link #append} fails (guarantee G15).
   */
  public boolean hasRoomAhead() {
    return allocator.hasRoomAhead();
  }

  /** Returns whether the background thread has ended although the log is open. */
  public boolean hasDeadThread() {
    return maintainer != null && maintainer.hasDied();
  }

  /** Makes everything durable and closes the files. Idempotent; throws nothing. */
  @Override
  public void close() {
    if (maintainer != null) {
      maintainer.stop();
    }
    position.close();
    writing.lock();
    try {
      if (closed) {
        return;
      }
      closed = true;
      if (!latch.tripped()) {
        chain.settle();
        chain.current().sync();
        position.write(chain.current().durable());
      }
    } catch (StorageFaultException e) {
      LOG.error("Could not close the log", e);
    } catch (IOException e) {
      LOG.error("Could not close the log", latch.failed("closing", folder, e));
    } finally {
      chain.close();
      writing.unlock();
    }
  }

  /** Preallocates the next segment if needed. */
  public void prepareSegment() {
    latch.check();
    allocator.prepare();
  }

  /** Marks the last frame durable, so that corruption cannot be mistaken for a torn write. */
  public void mark() {
    maintain(chain::settle);
  }

  /** Records the durable position, without blocking appends while it is synced. */
  public void recordPosition() {
    PositionFile.Position durable;
    writing.lock();
    try {
      latch.check();
      durable = chain.current().durable();
    } finally {
      writing.unlock();
    }
    position.write(durable);
  }

  /** Treats an unexpected failure as fatal, since it may have interrupted a write. */
  HoldfastException broken(Throwable unforeseen) {
    return latch.failed("log maintenance", folder, unforeseen);
  }

  /** Syncs any unsynced appends. */
  void syncIfRelaxed() {
    maintain(() -> chain.current().syncIfNeeded());
  }

  private void change(Change change) {
    maintain(() -> {
      change.run();
      if (writes.count() && maintainer != null) {
        maintainer.wake();
      }
    });
  }

  /** Runs a change under the write lock. Any failure during a write is fatal. */
  private void maintain(Change change) {
    writing.lock();
    try {
      if (closed) {
        throw new IllegalStateException("the log at " + folder + " is closed");
      }
      latch.check();
      change.run();
    } catch (IOException | OutOfMemoryError e) {
      throw latch.failed("writing the log", chain.current().path(), e);
    } finally {
      writing.unlock();
    }
  }

  private interface Change {
    void run() throws IOException;
  }
}
