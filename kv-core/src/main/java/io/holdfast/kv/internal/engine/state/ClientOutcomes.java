package io.holdfast.kv.internal.engine.state;

import io.holdfast.kv.internal.MessageId;
import io.holdfast.kv.internal.engine.command.Outcome;
import java.util.Collection;
import org.jspecify.annotations.Nullable;

/** The outcomes of requests that one Holdfast client may still retry, in apply order. */
final class ClientOutcomes {
  /** A request's sequence number, content hash and outcome. */
  record Answer(long sequence, long contentHash, long leaseNanos, Outcome outcome) {}

  /** An immutable snapshot of one client's outcomes. */
  record Captured(
      String client,
      long greatestSequence,
      long evictedBelow,
      long lastLeaseNanos,
      Collection<Answer> answers) {}

  private final ChunkedQueue<Answer> answers = new ChunkedQueue<>();
  private long greatestSequence;
  private long evictedBelow;
  private long lastLeaseNanos;

  ClientOutcomes() {}

  ClientOutcomes(Captured captured) {
    this.greatestSequence = captured.greatestSequence();
    this.evictedBelow = captured.evictedBelow();
    this.lastLeaseNanos = captured.lastLeaseNanos();
    captured.answers().forEach(answers::add);
  }

  Captured capture(String client) {
    return new Captured(client, greatestSequence, evictedBelow, lastLeaseNanos, answers.capture());
  }

  /**
   * Returns the stored outcome, a rejection if the ID was reused or has expired, or null for a new
   * request. First evicts outcomes up to {@code untilLeaseNanos}.
   */
  @Nullable Outcome find(MessageId.Request request, long contentHash, long untilLeaseNanos) {
    evictUntil(untilLeaseNanos);
    long sequence = request.sequence();
    if (sequence < evictedBelow) {
      return DeduplicationTable.reused(request);
    }
    if (sequence > greatestSequence) {
      return null;
    }
    Answer first = answers.findNewest(answer -> answer.sequence() == sequence);
    if (first == null) {
      return null;
    }
    return first.contentHash() == contentHash
        ? DeduplicationTable.asDuplicate(first.outcome())
        : DeduplicationTable.reused(request);
  }

  void add(MessageId.Request request, long contentHash, Outcome outcome, long leaseNanos) {
    lastLeaseNanos = leaseNanos;
    greatestSequence = Math.max(greatestSequence, request.sequence());
    evictedBelow = Math.max(evictedBelow, request.settledBelow());
    answers.add(new Answer(request.sequence(), contentHash, leaseNanos, outcome));
    for (Answer oldest = answers.peek();
        oldest != null && oldest.sequence() < evictedBelow;
        oldest = answers.peek()) {
      answers.remove();
    }
  }

  /**
   * Evicts old outcomes. Later retries of those requests are rejected rather than applied twice.
   */
  private void evictUntil(long leaseNanos) {
    for (Answer oldest = answers.peek();
        oldest != null && oldest.leaseNanos() <= leaseNanos;
        oldest = answers.peek()) {
      evictedBelow = Math.max(evictedBelow, answers.remove().sequence() + 1);
    }
  }

  int size() {
    return answers.size();
  }

  long lastLeaseNanos() {
    return lastLeaseNanos;
  }
}
