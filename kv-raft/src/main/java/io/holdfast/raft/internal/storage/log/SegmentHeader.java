package io.holdfast.raft.internal.storage.log;

import io.holdfast.raft.internal.storage.DamagedFileException;
import io.holdfast.raft.internal.storage.DirectoryRefusedException;
import io.holdfast.raft.internal.storage.Disk.DiskFile;
import io.holdfast.raft.internal.storage.LocalDigits;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Locale;

/**
 * The first sector of a segment. It records the directory ID, sequence number and log range, so the
 * segment can be read without its predecessors.
 *
 * @param bytes the file size
 * @param firstIndex the log's first index at creation
 * @param nextIndex the log's next index at creation
 */
public record SegmentHeader(long owner, long sequence, int bytes, long firstIndex, long nextIndex) {
  private static final long MAGIC = 0x686F6C64_6C6F6731L; // "holdlog1"
  static final int VERSION = 1;
  private static final int HEADER_FRAME = -1;
  private static final long HEADER_PLACE = 0;
  private static final String SUFFIX = ".segment";

  public static String fileName(long sequence) {
    return String.format(Locale.ROOT, "%016d%s", sequence, SUFFIX);
  }

  public static boolean isSegment(String name) {
    return name.endsWith(SUFFIX);
  }

  /** Reads and validates the header and the file size. */
  static SegmentHeader read(Path path, DiskFile file, long owner) throws IOException {
    long size = file.size();
    if (size < 2 * Sector.BYTES) {
      throw new DamagedFileException(path, size, "the segment ends after %s bytes".formatted(size));
    }
    var sector = ByteBuffer.allocate(Sector.BYTES);
    file.read(sector, 0);
    var header = decode(sector.flip(), path, owner);
    if (size != header.bytes()) {
      throw new DamagedFileException(
          path,
          Math.min(size, header.bytes()),
          "the segment has %s bytes, expected %s".formatted(size, header.bytes()));
    }
    return header;
  }

  ByteBuffer encode() {
    var sector = ByteBuffer.allocateDirect(Sector.BYTES);
    sector.putLong(MAGIC).putInt(VERSION).putLong(owner).putLong(sequence).putInt(bytes);
    sector.putLong(firstIndex).putLong(nextIndex);
    Sector.seal(sector, 0, HEADER_FRAME, 0, HEADER_PLACE);
    return sector.clear();
  }

  /** Decodes a header and checks it against the file name and directory ID. */
  static SegmentHeader decode(ByteBuffer sector, Path file, long owner) {
    if (!Sector.valid(sector, 0, HEADER_PLACE)) {
      throw new DamagedFileException(file, 0, "the checksum of the segment header does not match");
    }
    long magic = sector.getLong();
    int version = sector.getInt();
    if (magic == MAGIC && version > VERSION) {
      throw new DirectoryRefusedException(
          "%s has format version %s, this release reads up to %s: use a newer release"
              .formatted(file, version, VERSION));
    }
    if (magic != MAGIC || version != VERSION) {
      throw new DamagedFileException(
          file,
          0,
          "found format %x version %s, expected %x version %s"
              .formatted(magic, version, MAGIC, VERSION));
    }
    var header =
        new SegmentHeader(
            sector.getLong(),
            sector.getLong(),
            sector.getInt(),
            sector.getLong(),
            sector.getLong());
    if (header.owner != owner) {
      throw new DamagedFileException(
          file,
          12,
          "the segment belongs to data directory %x, expected %x".formatted(header.owner, owner));
    }
    if (!LocalDigits.hasName(file, fileName(header.sequence))) {
      throw new DamagedFileException(
          file, 20, "segment number %s does not match the file name".formatted(header.sequence));
    }
    if (header.bytes < 2 * Sector.BYTES
        || header.bytes % Sector.BYTES != 0
        || header.firstIndex < 1
        || header.nextIndex < header.firstIndex) {
      throw new DamagedFileException(file, 28, "header fields are out of range: " + header);
    }
    return header;
  }
}
