package io.holdfast.raft.internal.listener;

import io.holdfast.kv.HoldfastException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * Receives storage events, for example to record metrics. Methods run on the write path, so they
 * must be fast and must not throw or call the store.
 */
public interface StorageListener {
  /** A listener that does nothing. */
  StorageListener NONE = new StorageListener() {};

  /**
   * Combines listeners.
   *
   * @param listeners the listeners, in notification order
   * @return a listener that notifies them all
   */
  static StorageListener all(List<StorageListener> listeners) {
    return listeners.size() == 1
        ? listeners.get(0)
        : new CompositeStorageListener(List.copyOf(listeners));
  }

  /**
   * Called when the store has opened.
   *
   * @param view storage statistics, valid until the store closes
   */
  default void opened(StorageView view) {}

  /** Called when the store has closed. */
  default void closed() {}

  /**
   * Called when a batch is submitted as one log entry.
   *
   * @param commands the number of commands
   * @param bytes their total size
   */
  default void batched(int commands, long bytes) {}

  /**
   * Called when a command is rejected before being written.
   *
   * @param reason the reason
   */
  default void refused(HoldfastException reason) {}

  /**
   * Called after a file write.
   *
   * @param file the file
   * @param bytes the number of bytes written
   */
  default void written(Path file, int bytes) {}

  /**
   * Called after a file is synced to disk.
   *
   * @param file the file
   * @param took the duration of the sync
   */
  default void synced(Path file, Duration took) {}

  /**
   * Called after the state is captured for a snapshot.
   *
   * @param took how long writes were paused
   */
  default void captured(Duration took) {}

  /**
   * Called when a snapshot is durable.
   *
   * @param report its index, size and duration
   */
  default void snapshotTaken(SnapshotReport report) {}

  /**
   * Called when the disk fills up or has space again.
   *
   * @param full whether writes are now blocked
   */
  default void diskFull(boolean full) {}

  /**
   * Called when a scrub finds no corruption.
   *
   * @param report the files and bytes verified
   */
  default void scrubbed(ScrubReport report) {}

  /** Called when a scrub finds corruption, which stops the store. */
  default void damageFound() {}

  /**
   * Called once for each disk operation that exceeds {@code DiskLimits.slow}.
   *
   * @param call the operation
   */
  default void stalled(StalledCall call) {}

  /**
   * Called on the leader after all voters have reported a state hash. Must not block.
   *
   * @param index the log index compared
   * @param equal whether all hashes match
   */
  default void statesCompared(long index, boolean equal) {}
}
