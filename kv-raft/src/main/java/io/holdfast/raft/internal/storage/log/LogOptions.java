package io.holdfast.raft.internal.storage.log;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.internal.text.DurationText;
import io.holdfast.raft.internal.storage.Fsync;
import io.holdfast.raft.internal.storage.StorageScope;
import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * The settings of a {@link SegmentedLog}.
 *
 * @param segmentBytes the segment size, a multiple of 512 from 8 KiB to 1 GiB; a larger batch gets
 *     its own segment
 * @param fsync the durability of appends
 * @param markAfterIdle the idle time before the last batch is marked durable; zero disables marks
 *     and preallocation, for tests
 * @param snapshotBytes supplies the latest snapshot's size on any thread; this much space plus the
 *     log's size is kept free for the next snapshot (guarantee G15)
 * @param scope the directory ID, disk and fault listener
 */
public record LogOptions(
    int segmentBytes,
    Fsync fsync,
    Duration markAfterIdle,
    LongSupplier snapshotBytes,
    StorageScope scope) {
  /** The default size of a segment. */
  public static final int SEGMENT_BYTES = 16 << 20;

  /** Checks the ranges. */
  public LogOptions {
    if (segmentBytes < 8 << 10 || segmentBytes > 1 << 30 || segmentBytes % Sector.BYTES != 0) {
      throw new InvalidArgumentException(
          "segment size is %s bytes, expected a multiple of %s from 8192 to 1073741824"
              .formatted(segmentBytes, Sector.BYTES));
    }
    if (markAfterIdle.isNegative()) {
      throw new InvalidArgumentException(
          "markAfterIdle is " + DurationText.display(markAfterIdle) + ", expected zero or more");
    }
  }

  /** Returns the defaults: 16 MiB segments, a sync per batch, marks after 10 ms and no snapshot. */
  public static LogOptions in(StorageScope scope) {
    return new LogOptions(SEGMENT_BYTES, Fsync.SYNC, Duration.ofMillis(10), () -> 0, scope);
  }

  /** Returns a copy with the given segment size. */
  public LogOptions segmentBytes(int bytes) {
    return new LogOptions(bytes, fsync, markAfterIdle, snapshotBytes, scope);
  }

  /** Returns a copy with the given durability. */
  public LogOptions fsync(Fsync other) {
    return new LogOptions(segmentBytes, other, markAfterIdle, snapshotBytes, scope);
  }

  /** Returns a copy with the given idle time before a durability mark. */
  public LogOptions markAfterIdle(Duration idle) {
    return new LogOptions(segmentBytes, fsync, idle, snapshotBytes, scope);
  }

  /** Returns a copy that reserves space for a snapshot of the given size. */
  public LogOptions snapshotBytes(LongSupplier bytes) {
    return new LogOptions(segmentBytes, fsync, markAfterIdle, bytes, scope);
  }
}
