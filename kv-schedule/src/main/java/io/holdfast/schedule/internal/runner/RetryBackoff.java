package io.holdfast.schedule.internal.runner;

import io.holdfast.kv.time.Backoff;
import java.time.Duration;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks consecutive failures of a retried operation, computes the backoff and logs warnings.
 * Confined to the mailbox.
 */
final class RetryBackoff {
  private static final Duration MIN_BACKOFF = Duration.ofMillis(500);

  /** With jitter, jobs resume at most 1.5 times this long after the store recovers. */
  private static final Duration MAX_BACKOFF = Duration.ofSeconds(5);

  private static final Logger log = LoggerFactory.getLogger(RetryBackoff.class);

  private final String operation;
  private final RandomGenerator random;
  private Backoff backoff;
  private int consecutiveFailures;

  /**
   * Creates a tracker.
   *
   * @param operation the operation, for the log, such as "open the bucket"
   */
  RetryBackoff(String operation, RandomGenerator random) {
    this.operation = operation;
    this.random = random;
    this.backoff = newBackoff();
  }

  private Backoff newBackoff() {
    return new Backoff(MIN_BACKOFF, MAX_BACKOFF, random);
  }

  /** Records a failure and returns the delay before the next attempt. */
  Duration recordFailure(Throwable why) {
    consecutiveFailures++;
    Duration pause = backoff.next();
    // Log only at powers of two, so that a long outage does not flood the log.
    if (Integer.bitCount(consecutiveFailures) == 1) {
      log.warn(
          "Could not {} (attempt {}); retrying in {} ms",
          operation,
          consecutiveFailures,
          pause.toMillis(),
          why);
    }
    return pause;
  }

  /** Resets the backoff after a success. */
  void reset() {
    if (consecutiveFailures > 0) {
      consecutiveFailures = 0;
      backoff = newBackoff();
    }
  }
}
