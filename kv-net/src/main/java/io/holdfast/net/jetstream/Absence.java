package io.holdfast.net.jetstream;

import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Tracks how long a consumer has been unused. After one second it suspends the consumer, so that writes no longer notify it; after the inactivity threshold it closes the consumer. Confined to the consumer's thread.
 */
final class Absence {
  private static final long REST_AFTER_NANOS = Duration.ofSeconds(1).toNanos();

  private final ScheduledExecutorService home;
  private final long endAfterNanos;
  private final Runnable rest;
  private final Runnable end;

  private @Nullable Future<?> timer;

  Absence(ScheduledExecutorService home, Duration endAfter, Runnable rest, Runnable end) {
    this.home = home;
    this.endAfterNanos = endAfter.toNanos();
    this.rest = rest;
    this.end = end;
  }

  /**
 * Starts the timer unless it is running.
 */
  void begin() {
    if (timer == null) {
      long nanos = Math.min(REST_AFTER_NANOS, endAfterNanos);
      timer = home.schedule(this::restOrEnd, nanos, TimeUnit.NANOSECONDS);
    }
  }

  private void restOrEnd() {
    if (endAfterNanos <= REST_AFTER_NANOS) {
      end.run();
      return;
    }
    rest.run();
    timer = home.schedule(end, endAfterNanos - REST_AFTER_NANOS, TimeUnit.NANOSECONDS);
  }

  /**
 * Cancels the timer if it is running.
 */
  void over() {
    if (timer != null) {
      timer.cancel(false);
      timer = null;
    }
  }
}
