package io.holdfast.net.remote.internal.watch;

import io.holdfast.kv.time.Scheduler;
import io.holdfast.kv.time.Scheduler.Cancellation;
import java.time.Duration;
import java.util.concurrent.Executor;

/**
 * Runs a callback when no message has arrived within a timeout. Confined to the mailbox, which also
 * runs the callback.
 */
final class IdleTimer {
  private final Scheduler scheduler;
  private final Executor mailbox;
  private final long timeoutNanos;
  private final Runnable onIdle;
  private long lastActiveNanos;
  private int generation;
  private Cancellation timer = () -> {};

  IdleTimer(Scheduler scheduler, Executor mailbox, Duration longest, Runnable onIdle) {
    this.scheduler = scheduler;
    this.mailbox = mailbox;
    this.timeoutNanos = longest.toNanos();
    this.onIdle = onIdle;
  }

  void markActive() {
    lastActiveNanos = scheduler.clock().nanos();
  }

  /** Starts the timer, which fires at most once. */
  void start() {
    stop();
    int current = generation;
    long left = timeoutNanos - (scheduler.clock().nanos() - lastActiveNanos);
    timer =
        scheduler.schedule(
            Duration.ofNanos(Math.max(1, left)), () -> mailbox.execute(() -> check(current)));
  }

  void stop() {
    timer.cancel();
    generation++;
  }

  private void check(int current) {
    if (current != generation) {
      return;
    }
    if (scheduler.clock().nanos() - lastActiveNanos >= timeoutNanos) {
      onIdle.run();
    } else {
      start();
    }
  }
}
