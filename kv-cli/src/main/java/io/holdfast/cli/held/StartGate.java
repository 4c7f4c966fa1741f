package io.holdfast.cli.held;

import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Resolves the race between starting a process and shutting down. Closing the gate returns whatever
 * was started, even concurrently, and prevents later starts. Thread-safe.
 */
public final class StartGate<T> {
  private @Nullable T started;
  private boolean closed;

  /**
   * Calls {@code start} and returns its result, or returns empty without calling it if the gate is
   * closed.
   */
  public synchronized Optional<T> start(Supplier<T> start) {
    if (closed) {
      return Optional.empty();
    }
    T value = start.get();
    started = value;
    return Optional.of(value);
  }

  /**
   * Waits for any start in progress, closes the gate and returns what was last started. Idempotent.
   */
  public synchronized Optional<T> close() {
    closed = true;
    return Optional.ofNullable(started);
  }

  synchronized boolean isClosed() {
    return closed;
  }
}
