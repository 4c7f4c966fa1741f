package io.holdfast.raft.internal.disk;

import io.holdfast.kv.time.Clock;
import io.holdfast.raft.internal.cluster.DiskSpeed;
import io.holdfast.raft.internal.storage.Disk;
import io.holdfast.raft.internal.storage.ForwardingDisk;
import io.holdfast.raft.internal.storage.log.SegmentHeader;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.function.BooleanSupplier;

/**
 * Rates the disk: by any call that has stalled, and by the syncs of log segments, which the log
 * runs one at a time. Thread-safe.
 */
public final class SyncMonitor extends ForwardingDisk {
  /** An idle node has no newer samples, and must not count as slow for ever. */
  private static final long MEMORY_NANOS = Duration.ofSeconds(30).toNanos();

  private final Clock clock;
  private final long slowNanos;
  private final BooleanSupplier stalled;
  private final long[] recentNanos = new long[3];
  private int next;
  private boolean syncing;

  /** When the current sync began, or else when the last one ended. */
  private long sinceNanos;

  /**
   * Creates a monitor. The disk is slow while it is {@code stalled} or a sync lasts longer than
   * {@code slow}, or if two of the last three took half as long. It is fast if none took a quarter
   * as long.
   */
  public SyncMonitor(Disk disk, Clock clock, Duration slow, BooleanSupplier stalled) {
    super(disk);
    this.stalled = stalled;
    this.clock = clock;
    this.slowNanos = slow.toNanos();
    this.sinceNanos = clock.nanos();
  }

  /** Returns whether a disk call of any kind is overdue now. */
  public boolean isStalled() {
    return stalled.getAsBoolean();
  }

  public synchronized DiskSpeed speed() {
    long now = clock.nanos();
    forgetIfIdle(now);
    long current = syncing ? now - sinceNanos : 0;
    long[] sorted = recentNanos.clone();
    Arrays.sort(sorted);
    if (isStalled() || current >= slowNanos || sorted[1] >= slowNanos / 2) {
      return DiskSpeed.SLOW;
    }
    return Math.max(current, sorted[2]) < slowNanos / 4 ? DiskSpeed.FAST : DiskSpeed.MODERATE;
  }

  private void forgetIfIdle(long now) {
    if (!syncing && now - sinceNanos > MEMORY_NANOS) {
      Arrays.fill(recentNanos, 0);
    }
  }

  private synchronized void began() {
    long now = clock.nanos();
    forgetIfIdle(now);
    syncing = true;
    sinceNanos = now;
  }

  private synchronized void ended() {
    long now = clock.nanos();
    recentNanos[next] = now - sinceNanos;
    next = (next + 1) % recentNanos.length;
    syncing = false;
    sinceNanos = now;
  }

  @Override
  protected DiskFile around(Path path, DiskFile file) {
    if (!SegmentHeader.isSegment(String.valueOf(path.getFileName()))) {
      return file;
    }
    return new ForwardingFile(file) {
      @Override
      public void sync() throws IOException {
        began();
        try {
          super.sync();
        } finally {
          ended();
        }
      }
    };
  }
}
