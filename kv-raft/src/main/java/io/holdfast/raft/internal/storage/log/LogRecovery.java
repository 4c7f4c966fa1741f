package io.holdfast.raft.internal.storage.log;

import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.internal.logging.Log;
import io.holdfast.raft.internal.storage.AtomicFile;
import io.holdfast.raft.internal.storage.DamagedFileException;
import io.holdfast.raft.internal.storage.Disk;
import io.holdfast.raft.internal.storage.FaultLatch;
import io.holdfast.raft.internal.storage.LocalDigits;
import io.holdfast.raft.internal.storage.Presence;
import io.holdfast.raft.internal.storage.StorageScope;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Recovers a log at startup. It verifies everything read-only, then removes a torn tail, rewrites
 * data that may exist only in the page cache, and finishes an interrupted segment roll. Not
 * thread-safe.
 */
public final class LogRecovery implements AutoCloseable {
  private static final Log LOG = Log.of(LogRecovery.class);

  private final Path folder;
  private final StorageScope scope;
  private final Disk disk;
  private final List<Segment> opened = new ArrayList<>();
  private final List<Scanned> segments = new ArrayList<>();

  public LogRecovery(Path folder, StorageScope scope) {
    this.folder = folder;
    this.scope = scope;
    this.disk = scope.disk();
  }

  record Scanned(Segment segment, SegmentScan.End end) {}

  /** The segments in order, empty for a new log, and their index. */
  public record Recovered(List<Segment> segments, LogIndex index) {}

  public Recovered run(FaultLatch latch) {
    try {
      disk.createFolder(folder);
      LocalDigits.rename(disk, folder, SegmentHeader::isSegment);
      var index = verify();
      repair(index);
      return new Recovered(segments.stream().map(Scanned::segment).toList(), index);
    } catch (HoldfastException e) {
      close();
      throw e;
    } catch (IOException e) {
      close();
      throw latch.failed("opening the log", folder, e);
    }
  }

  /** The segments that {@link #verify} has read, oldest first. */
  List<Scanned> scanned() {
    return List.copyOf(segments);
  }

  /** Verifies all segments without modifying them. */
  public LogIndex verify() throws IOException {
    var names = disk.list(folder).stream().filter(SegmentHeader::isSegment).toList();
    if (names.isEmpty()) {
      if (scope.presence() == Presence.REQUIRED) {
        throw new DamagedFileException(
            folder, 0, "all log segments are missing from an initialized directory");
      }
      return new LogIndex(1, 1);
    }
    open(names);
    var header = opened.get(0).header();
    var replay =
        new LogReplay(new LogIndex(header.firstIndex(), header.nextIndex()), opened.get(0));
    for (var segment : opened) {
      replay.begin(segment);
      var end = scan(segment, replay);
      segment.resume(end);
      segments.add(new Scanned(segment, end));
    }
    checkSeals();
    Segment newest = opened.get(opened.size() - 1);
    new PositionFile(folder, scope, new FaultLatch(scope.onFault()))
        .requireReached(newest.durable(), newest.path(), Segment.position(newest.nextSector()));
    replay.checkComplete(opened.get(0).path());
    return replay.index();
  }

  private void open(List<String> names) throws IOException {
    for (var name : names) {
      var path = folder.resolve(name);
      var file = disk.open(path);
      try {
        var header = SegmentHeader.read(path, file, scope.owner());
        checkSequence(header, name);
        opened.add(new Segment(path, file, header));
      } catch (IOException | HoldfastException e) {
        file.close();
        throw e;
      }
    }
  }

  private void checkSequence(SegmentHeader header, String name) {
    if (!opened.isEmpty()) {
      long expected = opened.get(opened.size() - 1).header().sequence() + 1;
      if (header.sequence() != expected) {
        throw new DamagedFileException(
            folder.resolve(SegmentHeader.fileName(expected)),
            0,
            "this segment is missing before " + name);
      }
    }
  }

  private static SegmentScan.End scan(Segment segment, LogReplay replay) {
    try {
      return new SegmentScan(segment.path(), segment.file(), segment.header()).run(replay);
    } catch (IOException e) {
      throw new DamagedFileException(segment.path(), 0, "cannot be read: " + e, e);
    }
  }

  /**
   * Checks that all but the last segment are complete and sealed, allowing for an interrupted roll.
   */
  private void checkSeals() {
    for (int i = 0; i < segments.size(); i++) {
      var each = segments.get(i);
      var path = each.segment.path();
      long offset = Segment.position(each.end.nextSector());
      boolean newest = i == segments.size() - 1;
      if (newest && each.end.sealed()) {
        throw new DamagedFileException(
            folder.resolve(SegmentHeader.fileName(each.segment.header().sequence() + 1)),
            0,
            "this segment is missing: " + path.getFileName() + " names it as its successor");
      }
      if (!newest && each.end.torn()) {
        throw new DamagedFileException(
            path, offset, "incomplete frame in a segment that was already synced");
      }
      if (!newest && !each.end.sealed() && !rolling(i)) {
        throw new DamagedFileException(
            path,
            offset,
            "the segment is not sealed, although the next segment has been written to");
      }
    }
  }

  private boolean rolling(int i) {
    return i == segments.size() - 2 && segments.get(i + 1).end.lastWritten() == 0;
  }

  /** Repairs the log idempotently, so a crash during repair is safe. */
  private void repair(LogIndex index) throws IOException {
    for (var name : disk.list(folder)) {
      if (name.endsWith(AtomicFile.TEMPORARY)) {
        disk.delete(folder.resolve(name));
      }
    }
    disk.syncFolder(folder);
    var encoder = new FrameEncoder();
    for (int i = Math.max(0, segments.size() - 2); i < segments.size(); i++) {
      var each = segments.get(i);
      var segment = each.segment;
      if (each.end.torn()) {
        cut(each, index);
      }
      rewrite(each);
      if (i < segments.size() - 1 && !each.end.sealed()) {
        segment.writeControl(encoder, FrameKind.SEAL, segment.header().sequence() + 1);
      }
      segment.sync();
      if (i == segments.size() - 1) {
        segment.writeMark(encoder);
      }
    }
  }

  private void cut(Scanned scanned, LogIndex index) throws IOException {
    var path = scanned.segment.path();
    int first = scanned.end.nextSector();
    int count = scanned.end.lastWritten() - first + 1;
    LOG.warn(
        "Discarded a torn frame that was never acknowledged: {} at offset {}, {} bytes;"
            + " the log ends with record {}",
        path,
        Segment.position(first),
        count * Sector.BYTES,
        index.next() - 1);
    scanned
        .segment
        .file()
        .write(ByteBuffer.allocate(count * Sector.BYTES), Segment.position(first));
  }

  /**
   * Rewrites the seal or any frames not proven durable. After a failed fsync, the page cache can
   * hold data that is not on disk, and another fsync would falsely succeed.
   */
  private void rewrite(Scanned scanned) throws IOException {
    var end = scanned.end;
    int first = end.sealed() ? end.nextSector() - 1 : end.provenSector();
    var file = scanned.segment.file();
    if (first < end.nextSector()) {
      var bytes = ByteBuffer.allocate((end.nextSector() - first) * Sector.BYTES);
      file.read(bytes, Segment.position(first));
      file.write(bytes.flip(), Segment.position(first));
    }
  }

  /** Closes the files. Do not call after a successful {@link #run}, which transfers ownership. */
  @Override
  public void close() {
    for (var each : opened) {
      try {
        each.close();
      } catch (IOException e) {
        LOG.warn("Could not close {}", each.path(), e);
      }
    }
  }
}
