package io.holdfast.kv.internal;

import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.internal.logging.Log;
import io.holdfast.kv.internal.logging.LogLimit;
import io.holdfast.kv.internal.text.DurationText;
import io.holdfast.kv.internal.time.Backoff;
import io.holdfast.kv.time.Clock;
import java.time.Duration;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Paces and logs the consecutive failures of one operation. Not thread-safe. */
public final class Retry {
  private static final Log log = Log.of(Retry.class);

  private final String problem;
  private final Clock clock;
  private final Supplier<Backoff> freshPauses;
  private final LogLimit warnings;

  /** Null after a success. */
  private @Nullable Backoff pauses;

  private int failures;
  private long dueNanos;

  /**
   * Creates a retry without failures.
   *
   * @param problem starts each warning, such as "Cannot open the bucket"
   */
  public Retry(String problem, Clock clock, Supplier<Backoff> freshPauses) {
    this.problem = problem;
    this.clock = clock;
    this.freshPauses = freshPauses;
    this.warnings = LogLimit.oncePerMinute(clock::nanos);
  }

  /** Creates a retry whose pauses are short enough for a lease with this TTL. */
  public static Retry within(Duration ttl, String problem, Clock clock, RandomGenerator random) {
    return new Retry(
        problem, clock, () -> new Backoff(ttl.dividedBy(100), ttl.dividedBy(5), random));
  }

  /** Records a failure, and returns the pause before the next attempt. */
  public Duration failed(Throwable error) {
    if (pauses == null) {
      pauses = freshPauses.get();
    }
    Duration pause = pauses.next();
    dueNanos = clock.nanos() + pause.toNanos();
    failures++;
    if (warnings.tryAcquire()) {
      Throwable cause = Waiting.causeOf(error);
      String text = "{} (attempt {}); retrying in {}: {}";
      String delay = DurationText.display(pause);
      if (cause instanceof HoldfastException) {
        log.warn(text, problem, failures, delay, cause.getMessage());
      } else {
        log.warn(text, problem, failures, delay, cause.getMessage(), cause);
      }
    }
    return pause;
  }

  /** Records a success, after which the pauses start afresh. */
  public void succeeded() {
    failures = 0;
    pauses = null;
    warnings.reset();
  }

  /** Returns whether the last attempt failed. */
  public boolean isFailing() {
    return failures > 0;
  }

  /** Returns whether the next attempt may start. */
  public boolean isDue() {
    return failures == 0 || clock.nanos() - dueNanos >= 0;
  }
}
