package io.holdfast.raft.internal.listener;

import java.nio.file.Path;

/**
 * Storage statistics for metrics and status endpoints. Thread-safe and non-blocking: the figures of
 * the file system remain available, but stale, while the disk hangs.
 */
public interface StorageView {
  /** Returns the data directory. */
  Path directory();

  /** Returns the cluster ID, or the directory's ID until the cluster has bootstrapped. */
  String cluster();

  /** Returns the directory's ID, which a standalone store keeps when it becomes a cluster. */
  String directoryId();

  /** Returns the node's stored ID, such as {@code node-1}. */
  String node();

  /** Returns the number of times this node has been replaced with an empty directory. */
  long incarnation();

  /** Returns the first log index, or the next index if the log is empty. */
  long firstIndex();

  /** Returns the last log index, or {@code firstIndex() - 1} if the log is empty. */
  long lastIndex();

  /** Returns the number of accepted commands that have not completed. */
  int waiting();

  /** Returns whether writes that need space are being rejected. Reads are unaffected. */
  boolean isFull();

  /** Returns whether the disk is slow, by the rule that a cluster's status uses. */
  boolean isSlow();

  /** Returns the number of log segment files. */
  long segments();

  /** Returns the size of the log files in bytes, including the preallocated segment. */
  long logBytes();

  /** Returns the disk space available to this process, in bytes. */
  long usableBytes();
}
