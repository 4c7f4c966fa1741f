package io.holdfast.net.jetstream;

import io.holdfast.kv.Entry;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * Selects a pull consumer's next message, with redeliveries first. Buffers a few entries between requests and drops those that have since been removed from the stream. Confined to the consumer's thread.
 */
final class ReadAhead {
  private static final int MOST_ENTRIES = 64;
  private static final long MOST_BYTES = 256 * 1024;

  /**
 * A candidate for delivery.
 * @param delivery the entry's delivery count, including this one
 * @param pending the number of entries that remain after it
 * @param repeated the pending acknowledgement for a redelivery, otherwise null
 */
  record Next(Entry entry, int delivery, long pending, PendingAcks.@Nullable Pending repeated) {}

  private final ConsumerFeed feed;
  private final Deliveries deliveries;
  private final Deque<Entry> ahead = new ArrayDeque<>();

  private long pendingBehind;
  private boolean gone;

  ReadAhead(ConsumerFeed feed, Deliveries deliveries) {
    this.feed = feed;
    this.deliveries = deliveries;
  }

  

  /**
 * Returns whether the stream was deleted.
 */
  boolean isGone() {
    return gone;
  }

  /**
 * Returns the number of undelivered entries, including buffered ones.
 */
  long pending() {
    return feed.pending() + ahead.size();
  }

  /**
 * Returns the next delivery without consuming it, or null if there is none.
 * @param wanted how many more messages the request accepts
 */
  @Nullable Next next(long wanted, long now) {
    Next repeated = repeated(now);
    if (repeated != null) {
      return repeated;
    }
    if (deliveries.room() <= 0) {
      return null;
    }
    while (true) {
      Entry entry = ahead.peek();
      if (entry == null) {
        if (!readOn((int) Math.min(MOST_ENTRIES, wanted))) {
          return null;
        }
      } else if (feed.at(entry.revision()) == null) {
        ahead.remove();
      } else {
        return new Next(entry, 1, pendingBehind + ahead.size() - 1, null);
      }
    }
  }

  private boolean readOn(int most) {
    ConsumerFeed.Slice slice = feed.read(most, MOST_BYTES);
    if (slice == null) {
      gone = true;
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
      acks.forget(due.streamSequence());
    }
    return null;
  }

  /**
 * Records the delivery of the candidate just returned by {@link #next}.
 */
  void take(Next next, long now) {
    if (next.repeated() == null) {
      ahead.remove();
      deliveries.first(next.entry(), now);
    } else {
      deliveries.again(next.repeated(), now);
    }
  }

  

int buffered() { return ahead.size(); } }
