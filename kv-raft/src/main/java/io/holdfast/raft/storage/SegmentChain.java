package io.holdfast.raft.storage;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The ordered segments of a log. The newest receives writes, and old ones are deleted once
 * compacted. Guarded by the log's write lock.
 */
final class SegmentChain {
  private static final Logger LOG = LoggerFactory.getLogger(SegmentChain.class);

  private final LogOptions options;
  private final LogIndex index;
  private final SegmentAllocator allocator;
  private final Deque<Segment> segments;
  private final FrameEncoder encoder = new FrameEncoder();

  SegmentChain(
      LogOptions options, LogIndex index, SegmentAllocator allocator, List<Segment> segments) {
    this.options = options;
    this.index = index;
    this.allocator = allocator;
    this.segments = new ArrayDeque<>(segments);
  }

  /** Creates the first segment of a new log and finishes deletions interrupted by a crash. */
  void begin() {
    if (segments.isEmpty()) {
      segments.add(allocator.next(header(1), 1));
    }
    dropUnused();
  }

  Segment current() {
    return segments.getLast();
  }

  /** Returns the current segment, rolling first if the batch does not fit. */
  Segment roomFor(int sectors) throws IOException {
    if (!current().hasRoomFor(sectors)) {
      roll(sectors);
    }
    return current();
  }

  /** Appends a batch without syncing and returns the payload position of its first record. */
  int write(List<LogRecord> batch, int sectors) throws IOException {
    return current().writeRecords(encoder, batch, sectors);
  }

  /** Appends a truncation and always syncs it, because file deletions depend on it. */
  void control(FrameKind kind, long argument) throws IOException {
    if (!current().hasRoomForControl()) {
      roll(1);
    }
    current().writeControl(encoder, kind, argument);
    current().sync();
  }

  /** Makes the last frame durable if need be, and marks it as such. */
  void settle() throws IOException {
    var segment = current();
    if (!segment.marked()) {
      segment.syncIfNeeded();
      segment.writeMark(encoder);
    }
  }

  /**
   * Starts a new segment. The new header, its file name and the old segment's seal become durable
   * in that order, before any new record, so recovery works after a crash at any step.
   */
  private void roll(int sectors) throws IOException {
    var full = current();
    full.syncIfNeeded();
    var next = allocator.next(header(full.header().sequence() + 1), sectors);
    segments.addLast(next);
    full.writeControl(encoder, FrameKind.SEAL, next.header().sequence());
    full.sync();
  }

  private SegmentHeader header(long sequence) {
    return new SegmentHeader(
        options.scope().owner(), sequence, options.segmentBytes(), index.first(), index.next());
  }

  /** Deletes fully compacted segments, oldest first, syncing after each. */
  void dropUnused() {
    var first = index.locate(index.first());
    long kept = (first == null ? current() : first.segment()).header().sequence();
    while (segments.getFirst().header().sequence() < kept) {
      allocator.retire(segments.getFirst());
      segments.removeFirst();
    }
  }

  /** Returns the segments, oldest first, or an empty list if closed. */
  List<Segment> segments() {
    return List.copyOf(segments);
  }

  void close() {
    for (var each : segments) {
      try {
        each.close();
      } catch (IOException e) {
        LOG.warn("Could not close {}", each.path(), e);
      }
    }
    segments.clear();
  }
}
