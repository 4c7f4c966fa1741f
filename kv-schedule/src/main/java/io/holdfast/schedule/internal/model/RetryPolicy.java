package io.holdfast.schedule.internal.model;

import io.holdfast.kv.internal.Durations;
import io.holdfast.schedule.PendingAttempt;
import io.holdfast.schedule.Run;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * How often and when a failed tick runs again. Immutable.
 *
 * @param attempts the number of attempts, including the first
 * @param backoff the wait after the first attempt, which doubles after each further one
 */
public record RetryPolicy(int attempts, Duration backoff, Duration maxBackoff) {
  /** Returns the attempt that follows a run which failed at {@code ended}, or null. */
  @Nullable PendingAttempt after(Run failed, Instant ended) {
    if (failed.attempt() >= attempts) {
      return null;
    }
    Duration wait = backoff;
    for (int attempt = 1; attempt < failed.attempt(); attempt++) {
      wait = Durations.min(wait.multipliedBy(2), maxBackoff);
    }
    return new PendingAttempt(failed.scheduled(), failed.attempt() + 1, ended.plus(wait), false);
  }
}
