package io.holdfast.net.server.internal.jetstream.consumer;

import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Tracks how long a consumer has been unused. After one second it suspends the consumer, so that
 * writes no longer notify it; after the inactivity threshold it closes the consumer. Confined to
 * the consumer's thread.
 */
final class InactivityTimer {
  private static final long SUSPEND_AFTER_NANOS = Duration.ofSeconds(1).toNanos();

  private final ScheduledExecutorService executor;
  private final long closeAfterNanos;
  private final Runnable suspend;
  private final Runnable close;

  private @Nullable Future<?> timer;

  InactivityTimer(
      ScheduledExecutorService executor, Duration endAfter, Runnable suspend, Runnable close) {
    this.executor = executor;
    this.closeAfterNanos = endAfter.isZero() ? Long.MAX_VALUE : endAfter.toNanos();
    this.suspend = suspend;
    this.close = close;
  }

  /** Starts the timer unless it is running. */
  void start() {
    if (timer == null) {
      long nanos = Math.min(SUSPEND_AFTER_NANOS, closeAfterNanos);
      timer = executor.schedule(this::suspendOrClose, nanos, TimeUnit.NANOSECONDS);
    }
  }

  private void suspendOrClose() {
    if (closeAfterNanos <= SUSPEND_AFTER_NANOS) {
      close.run();
      return;
    }
    suspend.run();
    if (closeAfterNanos != Long.MAX_VALUE) {
      timer = executor.schedule(close, closeAfterNanos - SUSPEND_AFTER_NANOS, TimeUnit.NANOSECONDS);
    }
  }

  /** Cancels the timer if it is running. */
  void cancel() {
    if (timer != null) {
      timer.cancel(false);
      timer = null;
    }
  }
}
