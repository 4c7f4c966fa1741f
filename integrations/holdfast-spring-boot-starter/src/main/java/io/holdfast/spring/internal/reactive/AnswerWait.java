package io.holdfast.spring.internal.reactive;

import java.time.Duration;
import reactor.core.publisher.Mono;

/**
 * Limits the wait for a suspended transaction's answer. A query waits behind an unread result,
 * whose reader may wait for the current transaction. Thread-safe.
 */
final class AnswerWait {
  private static final Duration NORMAL = Duration.ofSeconds(1);

  /** Keeps a transaction that reads page after page from waiting a second for each. */
  private static final Duration AFTER_TIMEOUT = Duration.ofMillis(100);

  private volatile Duration next = NORMAL;

  Duration next() {
    return next;
  }

  /** Completes empty if the answer is late. */
  <T> Mono<T> limit(Mono<T> answer) {
    return answer
        .timeout(next(), Mono.empty())
        .doOnSuccess(inTime -> next = inTime == null ? AFTER_TIMEOUT : NORMAL);
  }
}
