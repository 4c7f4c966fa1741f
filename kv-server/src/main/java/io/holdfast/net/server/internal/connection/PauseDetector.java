package io.holdfast.net.server.internal.connection;

import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Detects that an event loop has not run for a long time, as in a suspended process. Requests that
 * waited in a socket meanwhile are of unknown age: their callers may have given up, or repeated
 * them at another node. Confined to the event loop.
 */
public final class PauseDetector {
  /** How often {@link #tick} must be called. */
  public static final Duration INTERVAL = Duration.ofSeconds(1);

  /** The default request timeout of clients, and far beyond a garbage collection. */
  private static final long MIN_PAUSE_NANOS = Duration.ofSeconds(5).toNanos();

  /** The loop reads all waiting input within this time after it resumes. */
  private static final long BACKLOG_NANOS = Duration.ofSeconds(2).toNanos();

  private final LongSupplier clock;
  private long lastRun;
  private long resumed;

  /** Creates a detector on a monotonic clock in nanoseconds. */
  public PauseDetector(LongSupplier clock) {
    this.clock = clock;
    this.lastRun = clock.getAsLong();
    this.resumed = lastRun - BACKLOG_NANOS;
  }

  /** Records that the loop is running, and returns the time. */
  public long tick() {
    long now = clock.getAsLong();
    if (now - lastRun >= MIN_PAUSE_NANOS) {
      resumed = now;
    }
    lastRun = now;
    return now;
  }

  /** Returns whether input read now, on a connection opened at {@code opened}, may be stale. */
  public boolean isStale(long opened) {
    return tick() - resumed < BACKLOG_NANOS && opened - resumed < 0;
  }
}
