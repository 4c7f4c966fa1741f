package io.holdfast.net.server.internal.jetstream.consumer;

import io.holdfast.net.server.internal.jetstream.consumer.config.AckConfig;
import io.holdfast.net.server.internal.jetstream.consumer.config.AckPolicy;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Tracks a consumer's unacknowledged messages, at most {@link AckConfig#maxPending}, and their
 * redelivery times. Confined to the consumer's thread. Times are {@link System#nanoTime} values.
 */
final class PendingAcks {
  /** An unacknowledged message. */
  static final class Pending {
    private final long streamSequence;
    private final long consumerSequence;
    private int deliveries = 1;
    private long dueNanos;

    private Pending(long streamSequence, long consumerSequence, long dueNanos) {
      this.streamSequence = streamSequence;
      this.consumerSequence = consumerSequence;
      this.dueNanos = dueNanos;
    }

    long streamSequence() {
      return streamSequence;
    }

    int deliveries() {
      return deliveries;
    }
  }

  /** The position up to which all messages are acknowledged. */
  record Floor(long consumerSequence, long streamSequence) {}

  private final AckConfig rules;
  private final TreeMap<Long, Pending> bySequence = new TreeMap<>();
  private final TreeSet<Pending> byDue = new TreeSet<>(PendingAcks::compareByDueTime);

  private int redelivered;

  PendingAcks(AckConfig rules) {
    this.rules = rules;
  }

  /** Returns how many more messages may be pending. */
  int capacity() {
    return rules.maxPending() - bySequence.size();
  }

  int size() {
    return bySequence.size();
  }

  /** Returns how many pending messages were delivered more than once. */
  int redelivered() {
    return redelivered;
  }

  /** Returns the acknowledgement floor, which is {@code delivered} if nothing is pending. */
  Floor floor(Floor delivered) {
    if (bySequence.isEmpty()) {
      return delivered;
    }
    Pending first = bySequence.firstEntry().getValue();
    return new Floor(first.consumerSequence - 1, first.streamSequence - 1);
  }

  /** Records the first delivery of a message. */
  void delivered(long streamSequence, long consumerSequence, long now) {
    var pending = new Pending(streamSequence, consumerSequence, now + rules.waitNanos(1));
    bySequence.put(streamSequence, pending);
    byDue.add(pending);
  }

  /**
   * Returns a message that is due for redelivery, or null. Drops due messages that reached the
   * delivery limit.
   */
  @Nullable Pending due(long now) {
    while (!byDue.isEmpty()) {
      Pending first = byDue.first();
      if (first.dueNanos - now > 0) {
        return null;
      }
      if (rules.allowsMoreThan(first.deliveries)) {
        return first;
      }
      remove(first);
    }
    return null;
  }

  /** Returns the next redelivery time, or null if nothing is pending. */
  @Nullable Long nextDueNanos() {
    return byDue.isEmpty() ? null : byDue.first().dueNanos;
  }

  /** Records a redelivery and restarts the message's timeout. */
  void deliveredAgain(Pending pending, long now) {
    byDue.remove(pending);
    pending.deliveries++;
    redelivered += pending.deliveries == 2 ? 1 : 0;
    pending.dueNanos = now + rules.waitNanos(pending.deliveries);
    byDue.add(pending);
  }

  /**
   * Removes an acknowledged message and, with policy {@code all}, the earlier ones. Ignores unknown
   * sequences.
   */
  void acknowledged(long streamSequence) {
    if (rules.policy() == AckPolicy.ALL) {
      while (!bySequence.isEmpty() && bySequence.firstKey() <= streamSequence) {
        remove(bySequence.firstEntry().getValue());
      }
    } else {
      discard(streamSequence);
    }
  }

  /** Reschedules a message's redelivery. */
  void dueAt(long streamSequence, long nanos) {
    Pending pending = bySequence.get(streamSequence);
    if (pending != null) {
      byDue.remove(pending);
      pending.dueNanos = nanos;
      byDue.add(pending);
    }
  }

  /** Restarts the timeout of a message that the client is still processing. */
  void inProgress(long streamSequence, long now) {
    Pending pending = bySequence.get(streamSequence);
    if (pending != null) {
      dueAt(streamSequence, now + rules.waitNanos(pending.deliveries));
    }
  }

  /** Stops tracking a message. */
  void discard(long streamSequence) {
    Pending pending = bySequence.get(streamSequence);
    if (pending != null) {
      remove(pending);
    }
  }

  private static int compareByDueTime(Pending a, Pending b) {
    // Compare the difference, because nanoTime values may overflow.
    int byTime = Long.signum(a.dueNanos - b.dueNanos);
    return byTime != 0 ? byTime : Long.compare(a.streamSequence, b.streamSequence);
  }

  private void remove(Pending pending) {
    bySequence.remove(pending.streamSequence);
    byDue.remove(pending);
    redelivered -= pending.deliveries > 1 ? 1 : 0;
  }
}
