package io.holdfast.raft.internal.storage;

import io.holdfast.kv.internal.ServerMessages;
import io.holdfast.kv.internal.logging.Log;
import io.holdfast.raft.internal.storage.Disk.DiskFile;
import io.holdfast.raft.internal.storage.Disk.NoSpaceException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Stores snapshots as checksummed files. Each is written to a temporary file, synced and durably
 * renamed before older ones are deleted (guarantee G18). Thread-safe; allows one draft at a time.
 */
public final class SnapshotFolder implements AutoCloseable {
  private static final Log LOG = Log.of(SnapshotFolder.class);
  static final String DRAFT = "draft" + AtomicFile.TEMPORARY;

  private final Path folder;
  private final StorageScope scope;
  private final Disk disk;
  private final FaultLatch latch;
  private final ReentrantLock lock = new ReentrantLock();

  // Guarded by the lock.
  private @Nullable SnapshotFile latest;
  private boolean drafting;
  private @Nullable Draft suspended;
  private volatile long latestBytes;
  private volatile long latestIndex;
  private volatile boolean closed;

  private SnapshotFolder(Path folder, StorageScope scope) {
    this.folder = folder;
    this.scope = scope;
    this.disk = scope.disk();
    this.latch = new FaultLatch(scope.onFault());
  }

  /**
   * Snapshot metadata.
   *
   * @param lastIncludedIndex the last log index included
   * @param lastIncludedTerm the term of that entry
   * @param opaque caller-defined data, such as the Raft configuration; not copied
   */
  @SuppressWarnings("ArrayRecordComponent") // carried from codec to codec, never compared
  public record Meta(long lastIncludedIndex, long lastIncludedTerm, byte[] opaque) {
    /** Checks the ranges. */
    public Meta {
      if (lastIncludedIndex < 1
          || lastIncludedTerm < 0
          || opaque.length > SnapshotFormat.MAX_OPAQUE_BYTES) {
        throw new IllegalArgumentException(
            "snapshot up to record %s of term %s with %s opaque bytes is out of range"
                .formatted(lastIncludedIndex, lastIncludedTerm, opaque.length));
      }
    }
  }

  /** Opens or creates the directory, deletes unfinished drafts and verifies the latest snapshot. */
  public static SnapshotFolder open(Path folder, StorageScope scope) {
    var opened = new SnapshotFolder(folder, scope);
    try {
      opened.recover();
      return opened;
    } catch (IOException e) {
      opened.close();
      throw opened.failed("opening the snapshots", folder, e);
    }
  }

  /** Loads the latest snapshot. There is no fallback to an older one, which would lose data. */
  private void recover() throws IOException {
    disk.createFolder(folder);
    LocalDigits.rename(disk, folder, SnapshotFormat::isSnapshot);
    var names = disk.list(folder);
    var newest = names.stream().filter(SnapshotFormat::isSnapshot).reduce((a, b) -> b).orElse(null);
    if (newest != null) {
      hold(SnapshotFile.openNamed(folder.resolve(newest), scope));
    }
    disk.syncFolder(folder); // persist any rename before deleting older files
    for (var name : names) {
      boolean outdated = SnapshotFormat.isSnapshot(name) && !name.equals(newest);
      if (outdated || name.endsWith(AtomicFile.TEMPORARY)) {
        disk.delete(folder.resolve(name));
      }
    }
  }

  /** Returns the latest durable snapshot, if any. */
  public Optional<Snapshot> latest() {
    lock.lock();
    try {
      check();
      return Optional.ofNullable(latest);
    } finally {
      lock.unlock();
    }
  }

  /** Returns the latest snapshot's file size, or 0 if none. Never throws. */
  public long latestBytes() {
    return latestBytes;
  }

  /**
   * Returns the last index in the latest durable snapshot, or 0 if none. Never blocks or throws.
   */
  public long latestIndex() {
    return latestIndex;
  }

  /**
   * Checks that a snapshot covers all compacted log entries (guarantee G13).
   *
   * @throws DamagedFileException if none reaches {@code logFirstIndex - 1}
   */
  public void requireCovers(long logFirstIndex) {
    requireCovers(
        folder, latest().map(each -> each.meta().lastIncludedIndex()).orElse(0L), logFirstIndex);
  }

  public static void requireCovers(Path folder, long covered, long logFirstIndex) {
    if (covered < logFirstIndex - 1) {
      throw new DamagedFileException(
          folder,
          0,
          "the log begins with record %s, and the newest snapshot ends with %s, expected at least %s"
              .formatted(logFirstIndex, covered, logFirstIndex - 1));
    }
  }

  /** Begins a snapshot of the local state. */
  public Draft begin(Meta meta) {
    return draft(meta);
  }

  /** Begins a verbatim copy of a peer's snapshot, as read by {@link Snapshot#read}. */
  public Draft beginCopy() {
    return draft(null);
  }

  /** Keeps an unfinished draft until it is resumed, another begins, or the folder is closed. */
  public void suspend(Draft draft) {
    lock.lock();
    try {
      suspended = draft;
      if (closed) {
        discardSuspended();
      }
    } finally {
      lock.unlock();
    }
  }

  /** Takes back a suspended draft. Returns false if it has been discarded. */
  public boolean resume(Draft draft) {
    lock.lock();
    try {
      boolean kept = draft.equals(suspended);
      if (kept) {
        suspended = null;
      }
      return kept;
    } finally {
      lock.unlock();
    }
  }

  private void discardSuspended() {
    Draft draft = suspended;
    suspended = null;
    if (draft != null) {
      draft.close();
    }
  }

  private Draft draft(@Nullable Meta meta) {
    lock.lock();
    try {
      check();
      discardSuspended();
      if (drafting) {
        throw new IllegalStateException("another snapshot is already being written at " + folder);
      }
      var path = folder.resolve(DRAFT);
      disk.delete(path);
      var file = disk.create(path);
      drafting = true;
      return new SnapshotDraft(this, path, file, meta, scope.cluster());
    } catch (NoSpaceException e) {
      throw noSpace(e);
    } catch (IOException e) {
      throw failed("creating a snapshot", folder, e);
    } finally {
      lock.unlock();
    }
  }

  /**
   * Verifies a finished draft, puts it in place durably, and only then deletes what it replaces.
   */
  Snapshot publish(Path draft) {
    lock.lock();
    try {
      drafting = false;
      check();
      var meta = verified(draft);
      var before = latest;
      if (before != null && before.meta().lastIncludedIndex() > meta.lastIncludedIndex()) {
        disk.delete(draft);
        throw new IllegalArgumentException(
            "cannot install a snapshot up to record %s at %s: a newer one reaches %s"
                .formatted(meta.lastIncludedIndex(), folder, before.meta().lastIncludedIndex()));
      }
      var path = folder.resolve(SnapshotFormat.fileName(meta));
      rename(draft, path);
      disk.syncFolder(folder);
      var published = SnapshotFile.openNamed(path, scope);
      hold(published);
      if (before != null) {
        before.retire();
        if (!before.file().equals(path)) {
          disk.delete(before.file());
        }
      }
      return published;
    } catch (IOException e) {
      throw failed("installing a snapshot", draft, e);
    } finally {
      lock.unlock();
    }
  }

  private void rename(Path draft, Path path) throws IOException {
    try {
      disk.rename(draft, path);
    } catch (NoSpaceException e) {
      disk.delete(draft);
      throw noSpace(e);
    }
  }

  private DiskFullException noSpace(NoSpaceException cause) {
    return new DiskFullException(
        ServerMessages.NO_SPACE + " for a snapshot at " + folder + ": free space, then try again",
        cause);
  }

  private void hold(SnapshotFile newest) {
    latest = newest;
    latestBytes = newest.fileBytes();
    latestIndex = newest.meta().lastIncludedIndex();
  }

  private Meta verified(Path draft) throws IOException {
    try {
      var opened = SnapshotFile.open(draft, disk, scope.cluster());
      opened.retire();
      return opened.meta();
    } catch (DamagedFileException | DirectoryRefusedException e) {
      disk.delete(draft);
      throw e;
    }
  }

  /** Returns an incremental scrub of the latest snapshot, if any. */
  public List<FileScrub> scrubbing() {
    lock.lock();
    try {
      check();
      return latest == null ? List.of() : List.of(new SnapshotScrub(this, scope, latest));
    } finally {
      lock.unlock();
    }
  }

  /** Reports fatal corruption unless the snapshot was replaced or the folder closed. */
  void damagedIfLatest(SnapshotFile snapshot, DamagedFileException found) {
    boolean counts;
    lock.lock();
    try {
      counts = !closed && latest == snapshot;
    } finally {
      lock.unlock();
    }
    if (counts) {
      throw latch.damaged(found);
    }
  }

  /** Deletes a draft, except after close, when another process may own the directory. */
  void discard(Path draft, DiskFile file) {
    lock.lock();
    try {
      drafting = false;
      file.close();
      if (!closed) {
        disk.delete(draft);
      }
    } catch (IOException e) {
      LOG.warn("Could not delete the unfinished snapshot {}; the next start deletes it", draft, e);
    } finally {
      lock.unlock();
    }
  }

  StorageFaultException failed(String what, Path file, IOException cause) {
    return latch.failed(what, file, cause);
  }

  void check() {
    latch.check();
    if (closed) {
      throw new IllegalStateException("the snapshots at " + folder + " are closed");
    }
  }

  /** Closes the folder and fails any unfinished draft. Idempotent. */
  @Override
  public void close() {
    lock.lock();
    try {
      discardSuspended();
      var open = closed ? null : latest;
      closed = true;
      if (open != null) {
        open.retire();
      }
    } catch (IOException e) {
      LOG.warn("Could not close {}", folder, e);
    } finally {
      lock.unlock();
    }
  }

  /** A durable snapshot. Immutable; usable by any thread. */
  public interface Snapshot {
    /** Returns the metadata. */
    Meta meta();

    /** Returns the file path. */
    Path file();

    /** Returns the file size in bytes. */
    long fileBytes();

    /** Verifies the whole file, then returns a stream that also verifies each chunk. */
    InputStream content();

    /**
     * Reads raw bytes until the buffer is full or the file ends. Returns false if the snapshot has
     * been replaced.
     */
    boolean read(ByteBuffer into, long position);

    /** Keeps the snapshot readable until {@link #release}, even if it is replaced meanwhile. */
    default void retain() {}

    /** Undoes one {@link #retain}. */
    default void release() {}
  }

  /** A snapshot being written. Confined to one thread at a time. */
  public interface Draft extends AutoCloseable {
    /**
     * Returns the output stream, which need not be closed. Writes may throw {@link
     * DiskFullException} or {@link StorageFaultException}.
     */
    OutputStream sink();

    /**
     * Verifies and durably installs the snapshot, then deletes older ones. If either exception is
     * thrown, the draft is discarded and the old snapshot remains.
     *
     * @throws DamagedFileException if verification fails
     * @throws DiskFullException if there is no space
     */
    Snapshot commit();

    /** Discards the draft unless it was committed. */
    @Override
    void close();
  }
}
