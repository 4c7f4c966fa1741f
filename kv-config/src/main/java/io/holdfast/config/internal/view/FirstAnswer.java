package io.holdfast.config.internal.view;

import io.holdfast.kv.internal.logging.HandOff;
import io.holdfast.kv.time.Clock;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Holds reads back until their answer is known. All share one deadline, so that in a long outage
 * only the first reads wait. Thread-safe.
 */
final class FirstAnswer {
  private final CountDownLatch known = new CountDownLatch(1);
  private final Clock clock;
  private final long deadlineNanos;

  FirstAnswer(Clock clock, Duration timeout) {
    this.clock = clock;
    this.deadlineNanos = clock.nanos() + timeout.toNanos();
  }

  /** Releases the waiting reads and all later ones. */
  void release() {
    known.countDown();
  }

  /** Waits for the release, except on Holdfast's own threads, which the answer may need. */
  void await() {
    long left = deadlineNanos - clock.nanos();
    if (known.getCount() > 0 && left > 0 && !HandOff.isDispatched()) {
      try {
        var _ = known.await(left, TimeUnit.NANOSECONDS);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
