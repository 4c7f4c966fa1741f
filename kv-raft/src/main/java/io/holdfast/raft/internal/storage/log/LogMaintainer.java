package io.holdfast.raft.internal.storage.log;

import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.internal.logging.Log;
import io.holdfast.kv.internal.thread.DaemonThreads;
import io.holdfast.raft.internal.storage.DiskFullException;
import io.holdfast.raft.internal.storage.WriteCount;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/**
 * A background thread that preallocates segments, marks the last batch durable when idle and syncs
 * relaxed appends. It ticks while there is work and otherwise parks until the next write.
 * Non-volatile fields are confined to it.
 */
final class LogMaintainer implements Runnable {
  private static final Log LOG = Log.of(LogMaintainer.class);
  private static final long POSITION_NANOS = Duration.ofSeconds(1).toNanos();
  private static final int TICKS_PER_SYNC = 10;
  private static final int TICKS_BETWEEN_ATTEMPTS = 100;

  private final SegmentedLog log;
  private final WriteCount writes;
  private final long tickNanos;
  private final Thread thread;
  private volatile boolean stopped;
  private boolean roomAhead = true;
  private int ticksUntilAttempt;
  private int ticksUnsynced;
  private long recordedNanos = System.nanoTime();

  LogMaintainer(SegmentedLog log, WriteCount writes, Duration tick) {
    this.log = log;
    this.writes = writes;
    this.tickNanos = tick.toNanos();
    this.thread = DaemonThreads.create("holdfast-log-keeper", this);
  }

  void start() {
    thread.start();
  }

  boolean hasDied() {
    return !thread.isAlive() && !stopped;
  }

  /** Wakes the parked thread after a write. */
  void wake() {
    LockSupport.unpark(thread);
  }

  /** Stops the thread and waits for it. Only disk I/O can delay this. */
  void stop() {
    stopped = true;
    LockSupport.unpark(thread);
    boolean interrupted = false;
    while (thread.isAlive()) {
      try {
        thread.join();
      } catch (InterruptedException e) {
        interrupted = true;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void run() {
    long seen = -1;
    while (!stopped) {
      long now = writes.get();
      boolean quiet = now == seen;
      seen = now;
      try {
        boolean prepared = prepare();
        settle(quiet);
        boolean recorded = recordPositionIfDue();
        park(prepared && quiet, recorded, seen);
      } catch (HoldfastException e) {
        LOG.error("Log maintenance failed", e);
        return;
      } catch (RuntimeException | Error e) {
        if (!stopped) {
          LOG.error("Log maintenance failed", log.broken(e));
        }
        return;
      }
    }
  }

  private boolean prepare() {
    if (ticksUntilAttempt > 0) {
      ticksUntilAttempt--;
      return false;
    }
    try {
      log.prepareSegment();
      if (!roomAhead) {
        roomAhead = true;
        LOG.info("There is space for the next log segment again; accepting all writes");
      }
      return true;
    } catch (DiskFullException e) {
      if (roomAhead) {
        roomAhead = false;
        LOG.warn(
            "The disk is nearly full; accepting only deletes, releases and renewals until "
                + "space is freed: {}",
            e.getMessage());
      }
      ticksUntilAttempt = TICKS_BETWEEN_ATTEMPTS;
      return false;
    }
  }

  private void settle(boolean quiet) {
    if (quiet) {
      log.mark();
      ticksUnsynced = 0;
    } else if (++ticksUnsynced >= TICKS_PER_SYNC) {
      log.syncIfRelaxed();
      ticksUnsynced = 0;
    }
  }

  /** Returns whether it was due. The interval spares writes a second sync. */
  private boolean recordPositionIfDue() {
    if (System.nanoTime() - recordedNanos < POSITION_NANOS) {
      return false;
    }
    recordedNanos = System.nanoTime();
    log.recordPosition();
    return true;
  }

  private void park(boolean idle, boolean recorded, long seen) {
    if (!idle) {
      LockSupport.parkNanos(this, tickNanos);
      return;
    }
    if (!recorded && writes.prepareToPark(seen) && !stopped) {
      LockSupport.parkNanos(this, recordedNanos + POSITION_NANOS - System.nanoTime());
    }
    while (recorded && writes.prepareToPark(seen) && !stopped) {
      LockSupport.park(this);
    }
    writes.resume();
  }
}
