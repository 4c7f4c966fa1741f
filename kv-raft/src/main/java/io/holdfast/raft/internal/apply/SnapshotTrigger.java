package io.holdfast.raft.internal.apply;

import io.holdfast.kv.internal.logging.Log;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Triggers snapshots, one at a time, based on log growth. The byte threshold is at least the last
 * snapshot's size, which limits write amplification. The counters are confined to the apply thread.
 */
public final class SnapshotTrigger {
  /** Takes a snapshot asynchronously and runs the callback on success or failure. */
  @FunctionalInterface
  public interface SnapshotAction {
    void start(Runnable done);
  }

  private static final Log logger = Log.of(SnapshotTrigger.class);

  private final long everyBytes;
  private final long everyEntries;
  private final SnapshotAction action;
  private final AtomicBoolean inFlight = new AtomicBoolean();
  private volatile long lastBytes;
  private long bytes;
  private long entries;

  public SnapshotTrigger(long everyBytes, long everyEntries, SnapshotAction action) {
    this.everyBytes = everyBytes;
    this.everyEntries = everyEntries;
    this.action = action;
  }

  /** Records the size of a completed snapshot. Thread-safe. */
  void taken(long snapshotBytes) {
    lastBytes = snapshotBytes;
  }

  /** Counts an applied entry and starts a snapshot if one is due. */
  void applied(int entryBytes) {
    bytes += entryBytes;
    entries++;
    boolean due = bytes >= Math.max(everyBytes, lastBytes) || entries >= everyEntries;
    if (due && inFlight.compareAndSet(false, true)) {
      bytes = 0;
      entries = 0;
      take();
    }
  }

  /** Starts a snapshot. A failure must not affect the apply thread or later snapshots. */
  private void take() {
    try {
      action.start(() -> inFlight.set(false));
    } catch (RuntimeException | Error e) {
      inFlight.set(false);
      logger.error("Could not start a snapshot; retrying when the next one is due", e);
    }
  }
}
