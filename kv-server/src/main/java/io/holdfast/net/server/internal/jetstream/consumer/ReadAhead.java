package io.holdfast.net.server.internal.jetstream.consumer;

import io.holdfast.kv.Entry;
import io.holdfast.net.server.internal.jetstream.consumer.feed.ConsumerFeed;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * Selects a pull consumer's next message, with redeliveries first. Buffers a few entries between
 * requests and drops those that have since been removed from the stream. Confined to the consumer's
 * thread.
 */
final class ReadAhead {
  private static final int MAX_ENTRIES = 64;
  private static final long MAX_BYTES = 256 * 1024;

  /**
   * A candidate for delivery.
   *
   * @param delivery the entry's delivery count, including this one
   * @param pending the number of entries that remain after it
   * @param repeated the pending acknowledgement for a redelivery, otherwise null
   */
  record Next(Entry entry, int delivery, long pending, PendingAcks.@Nullable Pending repeated) {}

  private final ConsumerFeed feed;
  private final DeliveryTracker deliveries;
  private final Deque<Entry> ahead = new ArrayDeque<>();

  private long pendingBehind;
  private boolean deleted;

  ReadAhead(ConsumerFeed feed, DeliveryTracker deliveries) {
    this.feed = feed;
    this.deliveries = deliveries;
  }

  /** Returns whether the stream was deleted. */
  boolean isDeleted() {
    return deleted;
  }

  /** Returns the number of undelivered entries, including buffered ones. */
  long pending() {
    return feed.pending() + ahead.size();
  }

  /**
   * Returns the next delivery without consuming it, or null if there is none.
   *
   * @param wanted how many more messages the request accepts
   */
  @Nullable Next next(long wanted, long now) {
    Next repeated = repeated(now);
    if (repeated != null) {
      return repeated;
    }
    if (deliveries.capacity() <= 0) {
      return null;
    }
    while (true) {
      Entry entry = ahead.peek();
      if (entry == null) {
        if (!fill((int) Math.min(MAX_ENTRIES, wanted))) {
          return null;
        }
      } else if (feed.at(entry.revision()) == null) {
        ahead.remove();
      } else {
        return new Next(entry, 1, pendingBehind + ahead.size() - 1, null);
      }
    }
  }

  private boolean fill(int max) {
    ConsumerFeed.Slice slice = feed.read(max, MAX_BYTES);
    if (slice == null) {
      deleted = true;
      return false;
    }
    ahead.addAll(slice.entries());
    pendingBehind = slice.pending();
    return !slice.entries().isEmpty();
  }

  private @Nullable Next repeated(long now) {
    PendingAcks acks = deliveries.pendingAcks();
    if (acks == null) {
      return null;
    }
    for (PendingAcks.Pending due = acks.due(now); due != null; due = acks.due(now)) {
      Entry entry = feed.at(due.streamSequence());
      if (entry != null) {
        return new Next(entry, due.deliveries() + 1, pending(), due);
      }
      acks.discard(due.streamSequence());
    }
    return null;
  }

  /** Records the delivery of the candidate just returned by {@link #next}. */
  void consume(Next next, long now) {
    if (next.repeated() == null) {
      ahead.remove();
      deliveries.recordDelivery(next.entry(), now);
    } else {
      deliveries.recordRedelivery(next.repeated(), now);
    }
  }

  int buffered() {
    return ahead.size();
  }
}
