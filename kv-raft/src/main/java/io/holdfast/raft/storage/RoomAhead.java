package io.holdfast.raft.storage;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;

/**
 * Tracks whether there is disk space for the next segment and snapshot (guarantee G15). Only a snapshot lets the log shrink, and it needs at most the size of the last one plus the log. The disk therefore counts as full before that space is used, although priority writes may still use it. <p>Thread-safe. Each update and its free-space check run under one lock, so the result reflects every update. The lock is never held while writing or deleting files.
 */
final class RoomAhead {
  private final Path folder;
  private final Disk disk;
  private final int segmentBytes;
  private final LongSupplier snapshotBytes;
  private final ReentrantLock judging = new ReentrantLock();

  // Guarded by the lock.
  private long inUse;
  private long freed;
  private boolean spare;

  private volatile boolean full;

  RoomAhead(Path folder, LogOptions options, List<Segment> segments) {
    this.folder = folder;
    this.disk = options.scope().disk();
    this.segmentBytes = options.segmentBytes();
    this.snapshotBytes = options.snapshotBytes();
    this.inUse = segments.stream().mapToLong(each -> each.header().bytes()).sum();
  }

  /**
 * Returns the result of the last space check.
 */
  boolean exists() {
    return !full;
  }

  /**
 * Rechecks the free space.
 * @throws DiskFullException if it is insufficient
 */
  void require() {
    var found = judge(() -> {});
    if (found.lacks()) {
      throw new DiskFullException(
          ("only %d bytes are free at %s, but the next log segment and snapshot need %d: " + "free space, or delete keys")
              .formatted(found.usable(), folder, found.needed()));
    }
  }

  /**
 * Returns whether the next segment is preallocated.
 */
  boolean hasSpare() {
    judging.lock();
    try {
      return spare;
    } finally {
      judging.unlock();
    }
  }

  /**
 * Records that the next segment has been preallocated.
 */
  void spareMade() {
    judge(() -> spare = true);
  }

  /**
 * Records that the log has started a preallocated or oversized segment.
 */
  void taken(boolean wasSpare, int bytes) {
    judge(
        () -> {
          spare &= !wasSpare;
          inUse += bytes;
        });
  }

  /**
 * Records a deleted segment. Rechecks only if full, since a partly allocated file could cause a false alarm.
 */
  void freed(int bytes) {
    judging.lock();
    try {
      inUse -= bytes;
      freed += bytes;
      full = full && look().lacks();
    } finally {
      judging.unlock();
    }
  }

  /**
 * Returns the total bytes freed so far, for {@link #refused}.
 */
  long freed() {
    judging.lock();
    try {
      return freed;
    } finally {
      judging.unlock();
    }
  }

  /**
 * Records an out-of-space error. This overrides the reported free space, unless more was freed after {@code freedBefore} was read.
 */
  void refused(long freedBefore) {
    judging.lock();
    try {
      full = freed == freedBefore || look().lacks();
    } finally {
      judging.unlock();
    }
  }

  private Look judge(Runnable change) {
    judging.lock();
    try {
      change.run();
      var found = look();
      full = found.lacks();
      return found;
    } finally {
      judging.unlock();
    }
  }

  private Look look() {
    long snapshot = snapshotBytes.getAsLong() + inUse;
    return new Look(disk.usableBytes(folder), (spare ? 0 : segmentBytes) + snapshot);
  }

  /**
 * The available and required space in bytes.
 */
  private record Look(long usable, long needed) {
    boolean lacks() {
      return usable < needed;
    }
  }
}
