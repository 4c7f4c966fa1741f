package io.holdfast.raft.internal.storage.log;

import io.holdfast.kv.internal.logging.Log;
import io.holdfast.raft.internal.storage.LogRecord;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/**
 * The ordered segments of a log. The newest receives writes, and old ones are deleted once
 * compacted. Guarded by the log's write lock.
 */
public final class SegmentChain {
  private static final Log LOG = Log.of(SegmentChain.class);

  private final LogOptions options;
  private final LogIndex index;
  private final SegmentAllocator allocator;
  private final Deque<Segment> segments;
  private final FrameEncoder encoder = new FrameEncoder();

  public SegmentChain(
      LogOptions options, LogIndex index, SegmentAllocator allocator, List<Segment> segments) {
    this.options = options;
    this.index = index;
    this.allocator = allocator;
    this.segments = new ArrayDeque<>(segments);
  }

  /** Creates the first segment of a new log and finishes deletions interrupted by a crash. */
  public void begin() {
    if (segments.isEmpty()) {
      segments.add(allocator.next(header(1), 1));
    }
    dropUnused();
  }

  public Segment current() {
    return segments.getLast();
  }

  /** Returns the current segment, rolling first if the batch does not fit. */
  public Segment roomFor(int sectors) throws IOException {
    if (!current().hasRoomFor(sectors)) {
      roll(sectors);
    }
    return current();
  }

  /** Appends a batch without syncing and returns the payload position of its first record. */
  public int write(List<LogRecord> batch, int sectors) throws IOException {
    return current().writeRecords(encoder, batch, sectors);
  }

  /** Appends a truncation and always syncs it, because file deletions depend on it. */
  public void control(FrameKind kind, long argument) throws IOException {
    if (!current().hasRoomForControl()) {
      roll(1);
    }
    current().writeControl(encoder, kind, argument);
    current().sync();
  }

  /** Makes the last frame durable if need be, and marks it as such. */
  public void settle() throws IOException {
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
  public void dropUnused() {
    var first = index.locate(index.first());
    long kept = (first == null ? current() : first.segment()).header().sequence();
    while (segments.getFirst().header().sequence() < kept) {
      allocator.retire(segments.getFirst());
      segments.removeFirst();
    }
  }

  /** Returns the segments, oldest first, or an empty list if closed. */
  public List<Segment> segments() {
    return List.copyOf(segments);
  }

  public void close() {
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
