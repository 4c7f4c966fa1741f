package io.holdfast.raft.engine.internal;

import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.internal.logging.Log;
import io.holdfast.raft.engine.Replica;
import io.holdfast.raft.storage.DiskFullException;
import io.holdfast.raft.storage.LogRecord;
import io.holdfast.raft.storage.SegmentedLog;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Adds failure handling to log writes (guarantees G15, G16). A fault stops the node before the call
 * returns. A full disk instead blocks until there is space, because the log is known to be
 * unchanged. Each write returns whether it succeeded.
 *
 * <p>Only {@link #stopWaiting} and {@link #allowCompactionBefore} may be called from outside the
 * writer thread.
 */
public final class GuardedLog {
  private static final Duration RETRY_DELAY = Duration.ofMillis(100);

  private static final Log logger = Log.of(GuardedLog.class);

  private final SegmentedLog log;
  private final Replica replica;
  private final CountDownLatch closing = new CountDownLatch(1);

  /** Entries before this index may be compacted by a write that is waiting for space. */
  private volatile long compactableBefore;

  public GuardedLog(SegmentedLog log, Replica replica) {
    this.log = log;
    this.replica = replica;
  }

  /** Makes current and future writes fail instead of waiting for space. */
  public void stopWaiting() {
    closing.countDown();
  }

  /** Takes a supplier so that encoding failures are handled too. */
  public boolean append(Supplier<List<LogRecord>> batch) {
    return write(() -> log.append(batch.get()));
  }

  public boolean truncateBefore(long firstKept) {
    long firstBefore = log.firstIndex();
    boolean cut = write(() -> log.truncateBefore(firstKept));
    if (cut && log.firstIndex() > firstBefore) {
      logger.info(
          "Compacted the log; it now holds entries {} to {}", log.firstIndex(), log.lastIndex());
    }
    return cut;
  }

  public boolean truncateAfter(long lastKept) {
    return write(() -> log.truncateAfter(lastKept));
  }

  public boolean reset(long nextIndex) {
    return write(() -> log.reset(nextIndex));
  }

  private boolean write(Runnable step) {
    try {
      return retryUntilSpace(step);
    } catch (HoldfastException e) {
      replica.stopped(e);
      return false;
    } catch (RuntimeException | Error e) {
      // The log may be partially updated, so no further write is safe.
      replica.stopped(new UnavailableException("the log failed unexpectedly: " + e, e));
      return false;
    }
  }

  /**
   * Lets a blocked write perform the compaction queued behind it. {@code firstKept} must match that
   * compaction.
   */
  public void allowCompactionBefore(long firstKept) {
    compactableBefore = firstKept;
  }

  private boolean retryUntilSpace(Runnable step) {
    boolean waited = false;
    while (true) {
      try {
        if (waited) {
          log.truncateBefore(Math.max(compactableBefore, log.firstIndex()));
        }
        step.run();
        if (waited) {
          replica.diskHasRoom();
        }
        return true;
      } catch (DiskFullException e) {
        waited = true;
        replica.diskFull(e);
        if (awaitClose()) {
          return false;
        }
      }
    }
  }

  private boolean awaitClose() {
    try {
      return closing.await(RETRY_DELAY.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return true;
    }
  }
}
