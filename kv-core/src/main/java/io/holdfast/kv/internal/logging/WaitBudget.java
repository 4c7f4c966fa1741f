package io.holdfast.kv.internal.logging;

import java.util.concurrent.TimeUnit;

/**
 * Decides how long a caller waits for its log line, from the duration of recent writes. Allocates
 * no memory. Guarded by the monitor of its {@link LineWriter}.
 */
final class WaitBudget {
  /** Leaves room for scheduling within the documented 250 ms. */
  private static final long MAX_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  /** Longer writes share one maximum wait, until a fast one grants a short wait again. */
  private static final long SLOW_NANOS = MAX_WAIT_NANOS / 10;

  private static final long RECOVERY_NANOS = TimeUnit.SECONDS.toNanos(1);

  private long waitNanos = MAX_WAIT_NANOS;
  private long lastSlowNanos = System.nanoTime();

  /** Returns how long the next caller may wait, which is not positive if the budget is used up. */
  long waitNanos() {
    return waitNanos;
  }

  void recordWrite(long startNanos, long endNanos) {
    if (endNanos - startNanos > SLOW_NANOS) {
      waitNanos -= endNanos - startNanos;
      lastSlowNanos = endNanos;
    } else if (endNanos - lastSlowNanos > RECOVERY_NANOS) {
      waitNanos = MAX_WAIT_NANOS;
    } else {
      // Pauses of a busy machine can use up the wait, and a healthy output must stay synchronous.
      waitNanos = Math.max(waitNanos, 2 * SLOW_NANOS);
    }
  }
}
