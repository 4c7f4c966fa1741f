package io.holdfast.raft.internal.storage.log;

import io.holdfast.kv.internal.ServerMessages;
import io.holdfast.raft.internal.storage.Disk;
import io.holdfast.raft.internal.storage.DiskFullException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;

/**
 * Tracks whether there is disk space for the next segment and snapshot (guarantee G15). Only a
 * snapshot lets the log shrink, and it needs at most the size of the last one plus the log. The
 * disk therefore counts as full before that space is used, although priority writes may still use
 * it.
 *
 * <p>Thread-safe. Each update and its free-space check run under one lock, so the result reflects
 * every update. The lock is never held while writing or deleting files.
 */
final class DiskHeadroom {
  private final Path folder;
  private final Disk disk;
  private final int segmentBytes;
  private final LongSupplier snapshotBytes;
  private final ReentrantLock lock = new ReentrantLock();

  // Guarded by the lock.
  private long inUse;
  private long freed;
  private boolean spare;

  private volatile boolean full;

  DiskHeadroom(Path folder, LogOptions options, List<Segment> segments) {
    this.folder = folder;
    this.disk = options.scope().disk();
    this.segmentBytes = options.segmentBytes();
    this.snapshotBytes = options.snapshotBytes();
    this.inUse = segments.stream().mapToLong(each -> each.header().bytes()).sum();
  }

  /** Returns the result of the last space check. */
  boolean exists() {
    return !full;
  }

  /**
   * Rechecks the free space.
   *
   * @throws DiskFullException if it is insufficient
   */
  void require() {
    var found = update(() -> {});
    if (found.isInsufficient()) {
      throw new DiskFullException(
          ("only %s bytes are free at %s, but the next log segment and snapshot need %s: "
                  + ServerMessages.FREE_SPACE
                  + ", or delete keys")
              .formatted(found.usable(), folder, found.needed()));
    }
  }

  /** Returns whether the next segment is preallocated. */
  boolean hasSpare() {
    lock.lock();
    try {
      return spare;
    } finally {
      lock.unlock();
    }
  }

  /** Records that the next segment has been preallocated. */
  void spareMade() {
    update(() -> spare = true);
  }

  /** Records that the log has started a preallocated or oversized segment. */
  void taken(boolean wasSpare, int bytes) {
    update(() -> {
      spare &= !wasSpare;
      inUse += bytes;
    });
  }

  /**
   * Records a deleted segment. Rechecks only if full, since a partly allocated file could cause a
   * false alarm.
   */
  void freed(int bytes) {
    lock.lock();
    try {
      inUse -= bytes;
      freed += bytes;
      full = full && measure().isInsufficient();
    } finally {
      lock.unlock();
    }
  }

  /** Returns the total bytes freed so far, for {@link #refused}. */
  long freed() {
    lock.lock();
    try {
      return freed;
    } finally {
      lock.unlock();
    }
  }

  /**
   * Records an out-of-space error. This overrides the reported free space, unless more was freed
   * after {@code freedBefore} was read.
   */
  void refused(long freedBefore) {
    lock.lock();
    try {
      full = freed == freedBefore || measure().isInsufficient();
    } finally {
      lock.unlock();
    }
  }

  private Space update(Runnable change) {
    lock.lock();
    try {
      change.run();
      var found = measure();
      full = found.isInsufficient();
      return found;
    } finally {
      lock.unlock();
    }
  }

  private Space measure() {
    long snapshot = snapshotBytes.getAsLong() + inUse;
    return new Space(disk.usableBytes(folder), (spare ? 0 : segmentBytes) + snapshot);
  }

  /** The available and required space in bytes. */
  private record Space(long usable, long needed) {
    boolean isInsufficient() {
      return usable < needed;
    }
  }
}
