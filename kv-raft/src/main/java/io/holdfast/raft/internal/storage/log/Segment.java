package io.holdfast.raft.internal.storage.log;

import io.holdfast.raft.internal.storage.DamagedFileException;
import io.holdfast.raft.internal.storage.Disk.DiskFile;
import io.holdfast.raft.internal.storage.LogRecord;
import io.holdfast.raft.internal.storage.log.FrameEncoder.Placement;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;

/**
 * A log segment file. Writes require the log's write lock. {@link #read} may run concurrently
 * because written records never change.
 */
public final class Segment {
  /** Sectors reserved so that truncations can still be recorded on a full disk. */
  static final int RESERVED_SECTORS = 4;

  private final Path path;
  private final DiskFile file;
  private final SegmentHeader header;
  private int nextSector;
  private int frames;
  private int proven;
  private boolean marked;

  Segment(Path path, DiskFile file, SegmentHeader header) {
    this.path = path;
    this.file = file;
    this.header = header;
    this.nextSector = 1;
  }

  /** Positions the segment after the recovered frames. */
  void resume(SegmentScan.End end) {
    nextSector = end.nextSector();
    frames = end.frames();
    proven = end.frames();
  }

  public Path path() {
    return path;
  }

  DiskFile file() {
    return file;
  }

  SegmentHeader header() {
    return header;
  }

  /** Returns the sector for the next frame. Earlier sectors are immutable. */
  int nextSector() {
    return nextSector;
  }

  /** Returns whether a batch fits without using the reserve. */
  boolean hasRoomFor(int sectors) {
    return remaining() >= sectors + RESERVED_SECTORS;
  }

  /** Returns whether a truncation and a seal still fit. */
  boolean hasRoomForControl() {
    return remaining() >= 2;
  }

  public PositionFile.Position durable() {
    return new PositionFile.Position(header.sequence(), proven);
  }

  boolean marked() {
    return marked;
  }

  private int remaining() {
    return header.bytes() / Sector.BYTES - nextSector;
  }

  /** Appends a batch without syncing and returns the payload position of its first record. */
  int writeRecords(FrameEncoder encoder, List<LogRecord> batch, int sectors) throws IOException {
    int at = nextSector;
    writeFrame(encoder.records(batch, sectors, placement()), sectors);
    return at * Sector.PAYLOAD + FrameEncoder.HEADER_BYTES;
  }

  void writeControl(FrameEncoder encoder, FrameKind kind, long argument) throws IOException {
    writeFrame(encoder.control(kind, argument, placement()), 1);
  }

  /**
   * Records that all earlier frames are durable. The mark is not synced, since losing it loses no
   * data. The next frame overwrites it with the same information.
   */
  void writeMark(FrameEncoder encoder) throws IOException {
    if (remaining() > 0) {
      file.write(encoder.control(FrameKind.MARK, frames, placement()), position(nextSector));
    }
    marked = true;
  }

  private void writeFrame(ByteBuffer bytes, int sectors) throws IOException {
    file.write(bytes, position(nextSector));
    nextSector += sectors;
    frames++;
    marked = false;
  }

  public void sync() throws IOException {
    int written = frames;
    file.sync();
    proven = written;
  }

  public void syncIfNeeded() throws IOException {
    if (proven < frames) {
      sync();
    }
  }

  /** Reads the record at a payload position; checks it against the index. */
  public LogRecord read(LogIndex.Location location, long index) throws IOException {
    int firstSector = location.position() / Sector.PAYLOAD;
    int skip = location.position() % Sector.PAYLOAD;
    int sectors = (skip + location.length() + Sector.PAYLOAD - 1) / Sector.PAYLOAD;
    var buffer = ByteBuffer.allocate(sectors * Sector.BYTES);
    file.read(buffer, position(firstSector));
    var plain = Frame.gather(buffer, sectors);
    plain.position(skip).limit(skip + location.length());
    var record = Frame.record(plain, path, position(firstSector) + skip);
    if (record.index() != index
        || record.term() != location.term()
        || record.kind() != location.kind()) {
      throw new DamagedFileException(
          path,
          position(firstSector) + skip,
          "found record %s of term %s, expected %s of term %s"
              .formatted(record.index(), record.term(), index, location.term()));
    }
    return record;
  }

  void close() throws IOException {
    file.close();
  }

  private Placement placement() {
    return new Placement(header.owner(), header.sequence(), nextSector, frames + 1, proven);
  }

  static long position(int sector) {
    return (long) sector * Sector.BYTES;
  }
}
