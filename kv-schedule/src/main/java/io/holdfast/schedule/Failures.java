package io.holdfast.schedule;

import io.holdfast.kv.time.Backoff;
import java.time.Duration;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks consecutive failures of a retried operation, computes the backoff and logs warnings.
 * Confined to the mailbox.
 */
final class Failures {
  private static final Duration SHORTEST_PAUSE = Duration.ofMillis(500);

  /** With jitter, jobs resume at most 1.5 times this long after the store recovers. */
  private static final Duration LONGEST_PAUSE = Duration.ofSeconds(5);

  private static final Logger log = LoggerFactory.getLogger(Failures.class);

  private final String what;
  private final RandomGenerator random;
  private Backoff pauses;
  private int inARow;

  /**
   * Creates a tracker.
   *
   * @param what the operation, for the log, such as "open the bucket"
   */
  Failures(String what, RandomGenerator random) {
    this.what = what;
    this.random = random;
    this.pauses = freshPauses();
  }

  private Backoff freshPauses() {
    return new Backoff(SHORTEST_PAUSE, LONGEST_PAUSE, random);
  }

  /** Records a failure and returns the delay before the next attempt. */
  Duration add(Throwable why) {
    inARow++;
    Duration pause = pauses.next();
    // Log only at powers of two, so that a long outage does not flood the log.
    if (Integer.bitCount(inARow) == 1) {
      log.warn("Could not {} (attempt {}); retrying in {} ms", what, inARow, pause.toMillis(), why);
    }
    return pause;
  }

  /** Resets the backoff after a success. */
  void end() {
    if (inARow > 0) {
      inARow = 0;
      pauses = freshPauses();
    }
  }
}
