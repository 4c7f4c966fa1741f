package io.holdfast.raft.internal.engine;

import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.internal.logging.Log;
import io.holdfast.raft.internal.storage.DiskFullException;
import io.holdfast.raft.internal.storage.LogRecord;
import io.holdfast.raft.internal.storage.log.SegmentedLog;
import java.util.List;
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

  private static final Log logger = Log.of(GuardedLog.class);

  private final SegmentedLog log;
  private final Replica replica;
  private final SpaceWait space;

  /** Entries before this index may be compacted by a write that is waiting for space. */
  private volatile long compactableBefore;

  public GuardedLog(SegmentedLog log, Replica replica) {
    this.log = log;
    this.replica = replica;
    this.space = new SpaceWait(replica);
  }

  /** Makes current and future writes fail instead of waiting for space. */
  public void stopWaiting() {
    space.stop();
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
    return write(() -> {
      if (lastKept < log.firstIndex() - 1 && log.firstIndex() <= compactableBefore) {
        // A blocked write has already done the compaction that is queued behind this call.
        log.reset(lastKept + 1);
      } else {
        log.truncateAfter(lastKept);
      }
    });
  }

  public boolean reset(long nextIndex) {
    return write(() -> log.reset(nextIndex));
  }

  private boolean write(Runnable step) {
    try {
      space.retry(repeated -> {
        if (repeated) {
          // A snapshot can cover entries that are still queued, and these must continue the
          // log.
          log.truncateBefore(Math.min(compactableBefore, log.lastIndex() + 1));
        }
        step.run();
      });
      return true;
    } catch (DiskFullException closing) {
      return false;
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
}
