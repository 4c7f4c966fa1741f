package io.holdfast.kv.cluster;

/** Receives the progress of a backup, restore or recovery on the calling thread. */
@FunctionalInterface
public interface ProgressListener {
  /** A listener that does nothing. */
  ProgressListener NONE = (done, total) -> {};

  /**
   * Reports progress.
   *
   * @param done the work completed so far
   * @param total an estimate of all work in the same unit, at least {@code done}
   */
  void update(long done, long total);
}
