package io.holdfast.net.remote.internal.request;

import io.holdfast.kv.time.Clock;
import java.time.Duration;

/**
 * When the last final replies arrived, and how long they took. Thread-safe: each figure stands for
 * itself, and any recent one will do.
 */
final class AnswerTimes {
  /** Spans two renewals of a default lease, which may be an idle client's only requests. */
  private static final Duration MEMORY = Duration.ofSeconds(10);

  private final Clock clock;
  private volatile long tookNanos;
  private volatile long answerNanos;
  private volatile long writeAnswerNanos;

  AnswerTimes(Clock clock) {
    this.clock = clock;
    this.answerNanos = clock.nanos();
    this.writeAnswerNanos = answerNanos;
  }

  void record(long sentNanos, boolean write) {
    long now = clock.nanos();
    tookNanos = now - sentNanos;
    answerNanos = now;
    if (write) {
      writeAnswerNanos = now;
    }
  }

  /** Returns how long the last answer took, or zero if there has been none for a while. */
  Duration last() {
    return sinceAnswer().compareTo(MEMORY) < 0 ? Duration.ofNanos(tookNanos) : Duration.ZERO;
  }

  Duration sinceAnswer() {
    return Duration.ofNanos(clock.nanos() - answerNanos);
  }

  Duration sinceWriteAnswer() {
    return Duration.ofNanos(clock.nanos() - writeAnswerNanos);
  }
}
