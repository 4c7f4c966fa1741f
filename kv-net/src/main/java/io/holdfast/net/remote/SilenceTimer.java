package io.holdfast.net.remote;

import io.holdfast.kv.time.Scheduler;
import io.holdfast.kv.time.Scheduler.Cancellation;
import java.time.Duration;
import java.util.concurrent.Executor;

/**
 * Runs a callback when no message has arrived within a timeout. Confined to the mailbox, which also runs the callback.
 */
final class SilenceTimer {
  private final Scheduler scheduler;
  private final Executor mailbox;
  private final long longestNanos;
  private final Runnable silent;
  private long lastHeardNanos;
  private int watching;
  private Cancellation timer = () -> {};

  SilenceTimer(Scheduler scheduler, Executor mailbox, Duration longest, Runnable silent) {
    this.scheduler = scheduler;
    this.mailbox = mailbox;
    this.longestNanos = longest.toNanos();
    this.silent = silent;
  }

  void heard() {
    lastHeardNanos = scheduler.clock().nanos();
  }

  /**
 * Starts the timer, which fires at most once.
 */
  void watch() {
    stop();
    int current = watching;
    long left = longestNanos - (scheduler.clock().nanos() - lastHeardNanos);
    timer =
        scheduler.schedule(
            Duration.ofNanos(Math.max(1, left)), () -> mailbox.execute(() -> look(current)));
  }

  
  void stop() {
    timer.cancel();
    watching++;
  }

  private void look(int current) {
    if (current != watching) {
      return;
    }
    if (scheduler.clock().nanos() - lastHeardNanos >= longestNanos) {
      silent.run();
    } else {
      watch();
    }
  }
}
