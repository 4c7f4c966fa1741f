package io.holdfast.raft.internal.storage.log;

import io.holdfast.kv.internal.ServerMessages;
import io.holdfast.raft.internal.storage.AtomicFile;
import io.holdfast.raft.internal.storage.Disk;
import io.holdfast.raft.internal.storage.Disk.DiskFile;
import io.holdfast.raft.internal.storage.Disk.NoSpaceException;
import io.holdfast.raft.internal.storage.DiskFullException;
import io.holdfast.raft.internal.storage.FaultLatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Preallocates zero-filled segments, so that appends need no metadata sync and a full disk is
 * detected early. Thread-safe. Deletion takes no lock, so truncation never waits for preallocation.
 * All changes are reported to {@link DiskHeadroom}.
 */
public final class SegmentAllocator {
  private static final String SPARE = "spare" + AtomicFile.TEMPORARY;
  private static final String OVERSIZE = "oversize" + AtomicFile.TEMPORARY;
  private static final int BLOCK = 256 << 10;

  /** With slow syncs, more increments would take longer than the log needs to fill a segment. */
  private static final long INCREMENTAL_NANOS = Duration.ofMillis(500).toNanos();

  private final Path folder;
  private final int segmentBytes;
  private final Disk disk;
  private final FaultLatch latch;
  private final ReentrantLock lock = new ReentrantLock();
  private final DiskHeadroom room;

  public SegmentAllocator(
      Path folder, LogOptions options, FaultLatch latch, List<Segment> segments) {
    this.folder = folder;
    this.segmentBytes = options.segmentBytes();
    this.room = new DiskHeadroom(folder, options, segments);
    this.disk = options.scope().disk();
    this.latch = latch;
  }

  /** Returns whether there is space for the next segment and snapshot. */
  public boolean hasRoomAhead() {
    return room.exists();
  }

  /**
   * Preallocates a segment if there is none.
   *
   * @throws DiskFullException if too little space would remain for a snapshot
   */
  public void prepare() {
    lock.lock();
    try {
      room.require();
      makeSpare();
    } finally {
      lock.unlock();
    }
  }

  private void makeSpare() {
    if (!room.hasSpare()) {
      fill(folder.resolve(SPARE), segmentBytes);
      room.spareMade();
    }
  }

  /**
   * Durably creates a segment, enlarged if necessary to hold {@code sectors}.
   *
   * @throws DiskFullException if there is no space; nothing is changed
   */
  public Segment next(SegmentHeader wanted, int sectors) {
    lock.lock();
    try {
      int needed = (1 + sectors + Segment.RESERVED_SECTORS) * Sector.BYTES;
      boolean fitsSpare = needed <= segmentBytes;
      var temporary = folder.resolve(fitsSpare ? SPARE : OVERSIZE);
      if (fitsSpare) {
        makeSpare();
      } else {
        fill(temporary, needed);
      }
      int bytes = Math.max(needed, segmentBytes);
      var segment =
          place(
              temporary,
              new SegmentHeader(
                  wanted.owner(),
                  wanted.sequence(),
                  bytes,
                  wanted.firstIndex(),
                  wanted.nextIndex()));
      room.taken(fitsSpare, bytes);
      return segment;
    } finally {
      lock.unlock();
    }
  }

  /** Deletes a segment durably, and closes it. */
  void retire(Segment segment) {
    try {
      disk.delete(segment.path());
      disk.syncFolder(folder);
      segment.close();
      room.freed(segment.header().bytes());
    } catch (IOException e) {
      throw latch.failed("deleting a segment", segment.path(), e);
    }
  }

  private Segment place(Path temporary, SegmentHeader header) {
    var path = folder.resolve(SegmentHeader.fileName(header.sequence()));
    long freedBefore = room.freed();
    try {
      try (var file = disk.open(temporary)) {
        file.write(header.encode(), 0);
        file.sync();
      }
      disk.rename(temporary, path);
      disk.syncFolder(folder);
      return new Segment(path, disk.open(path), header);
    } catch (NoSpaceException e) {
      // The file keeps its temporary name, and the next attempt rewrites its header.
      room.refused(freedBefore);
      throw noSpace(header.bytes(), e);
    } catch (IOException e) {
      throw latch.failed("creating a segment", path, e);
    }
  }

  private void fill(Path path, int bytes) {
    long freedBefore = room.freed();
    try {
      disk.delete(path);
      try (var file = disk.create(path)) {
        zero(file, bytes);
      }
    } catch (NoSpaceException e) {
      room.refused(freedBefore);
      giveUp(path, e);
      throw noSpace(bytes, e);
    } catch (IOException e) {
      throw latch.failed("preparing a segment", path, e);
    }
  }

  private DiskFullException noSpace(int bytes, NoSpaceException cause) {
    return new DiskFullException(
        (ServerMessages.NO_SPACE
                + " for a log segment of %s bytes at %s: nothing was written; free space "
                + "to resume writes")
            .formatted(bytes, folder),
        cause);
  }

  private static void zero(DiskFile file, int bytes) throws IOException {
    var zeros = ByteBuffer.allocateDirect(Math.min(bytes, BLOCK));
    long began = System.nanoTime();
    for (int at = 0; at < bytes; at += BLOCK) {
      file.write(zeros.clear().limit(Math.min(BLOCK, bytes - at)), at);
      if (at / BLOCK % 4 == 3 && System.nanoTime() - began < INCREMENTAL_NANOS) {
        file.sync(); // sync incrementally to avoid delaying the log's own syncs
      }
    }
    file.sync();
  }

  private void giveUp(Path path, NoSpaceException reason) {
    try {
      disk.delete(path);
    } catch (NoSpaceException e) {
      // A copy-on-write file system needs space to delete. The next attempt deletes the file first.
      reason.addSuppressed(e);
    } catch (IOException e) {
      e.addSuppressed(reason);
      throw latch.failed("deleting an unfinished segment", path, e);
    }
  }
}
