package io.holdfast.raft.internal.storage.log;

import io.holdfast.kv.internal.logging.Log;
import io.holdfast.raft.internal.storage.DamagedFileException;
import io.holdfast.raft.internal.storage.Disk;
import io.holdfast.raft.internal.storage.Disk.DiskFile;
import io.holdfast.raft.internal.storage.FileScrub;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Verifies an entire segment while the log may write or delete it. Not thread-safe.
 *
 * <p>Reads take no lock and may see a partial write, so a bad sector is reread under the write lock
 * before it is reported.
 */
final class SegmentScrub implements FileScrub {
  private static final Log LOG = Log.of(SegmentScrub.class);
  private static final int CHUNK_SECTORS = CHUNK_BYTES / Sector.BYTES;

  private final LogScrub log;
  private final Disk disk;
  private final Segment segment;
  private final SegmentHeader header;
  private final int sectors;
  private final ByteBuffer sector = ByteBuffer.allocate(Sector.BYTES);
  private @Nullable DiskFile file;
  private @Nullable ByteBuffer chunk;
  private int at;

  SegmentScrub(LogScrub log, Disk disk, Segment segment) {
    this.log = log;
    this.disk = disk;
    this.segment = segment;
    this.header = segment.header();
    this.sectors = header.bytes() / Sector.BYTES;
  }

  @Override
  public int next() {
    log.check();
    try {
      return chunk();
    } catch (DamagedFileException e) {
      return damaged(e);
    } catch (IOException e) {
      return damaged(FileScrub.unreadable(segment.path(), Segment.position(at), e));
    } catch (UncheckedIOException e) {
      return damaged(FileScrub.unreadable(segment.path(), Segment.position(at), e));
    }
  }

  /** Reports corruption unless the segment has since been deleted. */
  private int damaged(DamagedFileException found) {
    if (log.holds(segment)) {
      throw log.damaged(found);
    }
    at = sectors;
    return 0;
  }

  private int chunk() throws IOException {
    if (at == sectors) {
      return 0;
    }
    int count = Math.min(CHUNK_SECTORS, sectors - at);
    int written = log.writtenUntil(segment);
    var bytes = read(count);
    for (int i = 0; i < count; i++) {
      if (!isValid(bytes, i * Sector.BYTES, at + i, written)) {
        confirm(at + i);
      }
    }
    at += count;
    return count * Sector.BYTES;
  }

  private ByteBuffer read(int count) throws IOException {
    var opened = file;
    if (opened == null) {
      opened = disk.open(segment.path());
      file = opened;
      checkSize(opened.size());
    }
    var bytes = chunk;
    if (bytes == null) {
      bytes = ByteBuffer.allocateDirect(Math.min(CHUNK_SECTORS, sectors) * Sector.BYTES);
      chunk = bytes;
    }
    bytes.clear().limit(count * Sector.BYTES);
    opened.read(bytes, Segment.position(at));
    return bytes;
  }

  private void checkSize(long size) {
    if (size != header.bytes()) {
      throw new DamagedFileException(
          segment.path(),
          Math.min(size, header.bytes()),
          "the segment has %s bytes, expected %s".formatted(size, header.bytes()));
    }
  }

  private boolean isValid(ByteBuffer bytes, int offset, int number, int written) {
    if (number == 0) {
      var found = bytes.duplicate().position(offset).limit(offset + Sector.BYTES).slice();
      return SegmentHeader.decode(found, segment.path(), header.owner()).equals(header);
    }
    boolean unwritten = number >= written && Sector.empty(bytes, offset);
    return unwritten
        || Sector.valid(bytes, offset, Sector.place(header.owner(), header.sequence(), number));
  }

  /** Rechecks a sector under the write lock. */
  private void confirm(int number) {
    if (log.underLock(segment, each -> stillBad(number, each.nextSector()))) {
      throw new DamagedFileException(
          segment.path(),
          Segment.position(number),
          "the checksum of sector " + number + " no longer matches");
    }
  }

  private boolean stillBad(int number, int written) {
    var opened = file;
    if (opened == null) {
      throw new IllegalStateException("no sector of " + segment.path() + " has been read yet");
    }
    try {
      opened.read(sector.clear(), Segment.position(number));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return !isValid(sector, 0, number, written);
  }

  @Override
  public void close() {
    var opened = file;
    file = null;
    at = sectors;
    if (opened != null) {
      try {
        opened.close();
      } catch (IOException e) {
        LOG.warn("Could not close {} after scrubbing it", segment.path(), e);
      }
    }
  }
}
