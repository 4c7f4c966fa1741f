package io.holdfast.kv;

/** A running watch. Thread-safe. */
public interface Watch extends AutoCloseable {
  /** Returns the revision up to which all matching entries have been delivered, initially 0. */
  long revision();

  /**
   * Stops the watch. This method is idempotent, never throws and may be called from any thread.
   *
   * <p>It does not block, so at most one listener call may still start or continue after it
   * returns. There are no further calls, not even {@link WatchListener#onClosed}. If the listener
   * closes the watch, the current call is the last.
   */
  @Override
  void close();
}
