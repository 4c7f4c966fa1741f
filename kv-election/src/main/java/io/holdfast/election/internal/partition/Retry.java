package io.holdfast.election.internal.partition;

import io.holdfast.kv.Waiting;
import io.holdfast.kv.time.Backoff;
import io.holdfast.kv.time.DurationText;
import io.holdfast.locks.LocksOptions;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Paces and logs the attempts of one operation. Confined to a worker's mailbox. */
final class Retry {
  private static final Logger log = LoggerFactory.getLogger(Retry.class);

  private final WorkerContext context;
  private final String operation;
  private final Runnable attempt;
  private Backoff pauses;
  private int failures;
  private long dueNanos;

  Retry(WorkerContext context, String operation, Runnable attempt) {
    this.context = context;
    this.operation = operation;
    this.attempt = attempt;
    this.pauses = freshPauses(context.options());
  }

  private static Backoff freshPauses(LocksOptions options) {
    Duration ttl = options.leaseTtl();
    return new Backoff(ttl.dividedBy(100), ttl.dividedBy(5), options.random());
  }

  /** Schedules the next attempt. */
  void failed(Throwable error) {
    Duration pause = pauses.next();
    dueNanos = context.nanos() + pause.toNanos();
    failures++;
    context.after(pause, attempt);
    // Log only at powers of two, so that a long outage does not flood the log.
    if (Integer.bitCount(failures) == 1) {
      log.warn(
          "Cannot {} of '{}'; retrying in {}: {}",
          operation,
          context.keys().set(),
          DurationText.display(pause),
          Waiting.causeOf(error).getMessage());
    }
  }

  void succeeded() {
    failures = 0;
    pauses = freshPauses(context.options());
  }

  boolean isDue() {
    return failures == 0 || context.nanos() - dueNanos >= 0;
  }
}
