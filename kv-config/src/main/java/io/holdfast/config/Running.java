package io.holdfast.config;

/**
 * Holds one replaceable resource, such as a watch or timer, and cancels it on replacement or close.
 *
 * <p>Lock-free: closing writes {@code closed} and then reads {@code end}; replacing does the
 * reverse. Both fields are volatile, so in a race at least one side cancels the new resource.
 */
final class Running {
  private volatile Runnable end = () -> {};
  private volatile boolean closed;

  /**
   * Installs a new resource and cancels the previous one. Calls must not overlap.
   *
   * @param itsEnd cancels the new resource; must be idempotent and thread-safe
   */
  void begun(Runnable itsEnd) {
    Runnable before = end;
    end = itsEnd;
    before.run();
    if (closed) {
      itsEnd.run();
    }
  }

  boolean isClosed() {
    return closed;
  }

  /** Cancels the current resource and any installed later. Idempotent. */
  void close() {
    closed = true;
    end.run();
  }
}
