package io.holdfast.raft.internal.storage.log;

import io.holdfast.raft.internal.storage.DamagedFileException;
import io.holdfast.raft.internal.storage.Disk;
import io.holdfast.raft.internal.storage.FaultLatch;
import io.holdfast.raft.internal.storage.FileScrub;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;

/** Coordinates scrubbing with log writes. The write lock is held for at most one sector read. */
public final class LogScrub {
  private final ReentrantLock writing;
  private final SegmentChain chain;
  private final Disk disk;
  private final FaultLatch latch;

  public LogScrub(ReentrantLock writing, SegmentChain chain, Disk disk, FaultLatch latch) {
    this.writing = writing;
    this.chain = chain;
    this.disk = disk;
    this.latch = latch;
  }

  /** Returns a scrub for each current segment. */
  public List<FileScrub> files() {
    writing.lock();
    try {
      return chain.segments().stream()
          .<FileScrub>map(each -> new SegmentScrub(this, disk, each))
          .toList();
    } finally {
      writing.unlock();
    }
  }

  public void check() {
    latch.check();
  }

  /** Returns whether the segment is still part of the open log. */
  boolean holds(Segment segment) {
    return underLock(segment, each -> true);
  }

  /** Evaluates a predicate under the write lock, or returns false if the segment was removed. */
  boolean underLock(Segment segment, Predicate<Segment> question) {
    writing.lock();
    try {
      return chain.segments().contains(segment) && question.test(segment);
    } finally {
      writing.unlock();
    }
  }

  /** Returns the first sector that can still change. */
  int writtenUntil(Segment segment) {
    writing.lock();
    try {
      return segment.nextSector();
    } finally {
      writing.unlock();
    }
  }

  public DamagedFileException damaged(DamagedFileException found) {
    return latch.damaged(found);
  }
}
