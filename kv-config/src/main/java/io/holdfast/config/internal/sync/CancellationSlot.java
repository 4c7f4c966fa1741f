package io.holdfast.config.internal.sync;

/**
 * Holds one replaceable resource, such as a watch or timer, and cancels it on replacement or close.
 *
 * <p>Lock-free: closing writes {@code closed} and then reads {@code cancel}; replacing does the
 * reverse. Both fields are volatile, so in a race at least one side cancels the new resource.
 */
final class CancellationSlot {
  private volatile Runnable cancel = () -> {};
  private volatile boolean closed;

  /**
   * Installs a new resource and cancels the previous one. Calls must not overlap.
   *
   * @param cancelNew cancels the new resource; must be idempotent and thread-safe
   */
  void replace(Runnable cancelNew) {
    Runnable before = cancel;
    cancel = cancelNew;
    before.run();
    if (closed) {
      cancelNew.run();
    }
  }

  boolean isClosed() {
    return closed;
  }

  /** Cancels the current resource and any installed later. Idempotent. */
  void close() {
    closed = true;
    cancel.run();
  }
}
