package io.holdfast.spring.internal.reactive;

import java.time.Duration;
import java.util.function.LongSupplier;
import reactor.core.publisher.Mono;

/**
 * Limits the wait for a suspended transaction's answer. A query waits behind an unread result,
 * whose reader may wait for the current transaction. Thread-safe.
 */
final class AnswerWait {
  private static final Duration NORMAL = Duration.ofSeconds(1);

  /** Keeps a transaction that reads page after page from waiting a second for each. */
  private static final Duration AFTER_TIMEOUT = Duration.ofMillis(100);

  /** The last rows of every page are answered in time, which says nothing about the next page. */
  private static final Duration QUIET_PERIOD = Duration.ofSeconds(10);

  private final LongSupplier nanos;
  private Duration next = NORMAL;
  private long timedOutNanos;

  AnswerWait(LongSupplier nanos) {
    this.nanos = nanos;
  }

  synchronized Duration next() {
    return next;
  }

  /** Completes empty if the answer is late. */
  <T> Mono<T> limit(Mono<T> answer) {
    return answer.timeout(next(), Mono.empty()).doOnSuccess(result -> ended(result != null));
  }

  synchronized void ended(boolean inTime) {
    if (!inTime) {
      next = AFTER_TIMEOUT;
      timedOutNanos = nanos.getAsLong();
    } else if (nanos.getAsLong() - timedOutNanos >= QUIET_PERIOD.toNanos()) {
      next = NORMAL;
    }
  }
}
