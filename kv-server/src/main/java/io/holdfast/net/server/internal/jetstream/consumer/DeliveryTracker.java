package io.holdfast.net.server.internal.jetstream.consumer;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.Entry;
import io.holdfast.kv.Headers;
import io.holdfast.net.server.internal.jetstream.consumer.config.AckConfig;
import io.holdfast.net.server.internal.jetstream.consumer.config.AckPolicy;
import io.holdfast.net.server.internal.jetstream.consumer.config.ConsumerConfig;
import io.holdfast.net.server.internal.jetstream.wire.EntryMessage;
import io.holdfast.net.server.internal.jetstream.wire.StreamName;
import io.holdfast.net.server.internal.protocol.Message;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * Tracks a consumer's sequence numbers and pending acknowledgements, and builds its messages.
 * Confined to the consumer's thread. Times are {@link System#nanoTime} values.
 */
final class DeliveryTracker {
  private final StreamName stream;
  private final ConsumerConfig config;
  private final String ackPrefix;
  private final @Nullable PendingAcks pendingAcks;

  private long consumerSequence;
  private long streamSequence;
  private long startedAfter;
  private @Nullable Instant lastActive;

  DeliveryTracker(StreamName stream, ConsumerConfig config) {
    this.stream = stream;
    this.config = config;
    this.ackPrefix = "$JS.ACK." + stream.stream() + '.' + config.name() + '.';
    AckConfig rules = config.acks();
    this.pendingAcks = rules.policy() == AckPolicy.NONE ? null : new PendingAcks(rules);
  }

  /** Treats all revisions up to {@code position} as delivered. */
  void startAfter(long position) {
    streamSequence = position;
    startedAfter = position;
  }

  /** Restores the delivery count and position after a restart. */
  void resumeAfter(long delivered, long position) {
    startAfter(position);
    consumerSequence = delivered;
  }

  /**
   * Returns the position to resume from after a restart. Unacknowledged messages lie after it, so
   * they are redelivered.
   */
  PendingAcks.Floor resumePosition() {
    PendingAcks.Floor floor = floor();
    return new PendingAcks.Floor(
        floor.consumerSequence(), Math.max(floor.streamSequence(), startedAfter));
  }

  /** Returns the number of deliveries, including redeliveries. */
  long consumerSequence() {
    return consumerSequence;
  }

  /** Returns the highest revision delivered, or the one before the start position. */
  long streamSequence() {
    return streamSequence;
  }

  /** Returns the time of the last delivery, or null. */
  @Nullable Instant lastActive() {
    return lastActive;
  }

  /** Returns the unacknowledged messages, or null if the ack policy is {@code none}. */
  @Nullable PendingAcks pendingAcks() {
    return pendingAcks;
  }

  /** Returns how many more messages may be delivered before an acknowledgement is needed. */
  int capacity() {
    return pendingAcks == null ? Integer.MAX_VALUE : pendingAcks.capacity();
  }

  /**
   * Builds the next message without recording its delivery.
   *
   * @param delivery the entry's delivery count, including this one
   * @param pending the number of matching entries that remain after it
   */
  Message message(Entry entry, int delivery, long pending) {
    Headers headers = EntryMessage.headers(entry);
    Bytes body = entry.value();
    if (config.headersOnly()) {
      headers = headers.plus("Nats-Msg-Size", Integer.toString(body.length()));
      body = Bytes.EMPTY;
    }
    String ack =
        ackPrefix
            + delivery
            + '.'
            + entry.revision()
            + '.'
            + (consumerSequence + 1)
            + '.'
            + entry.createdEpochNanos()
            + '.'
            + pending;
    return new Message(stream.prefix() + entry.key(), ack, headers.block(), body);
  }

  void recordDelivery(Entry entry, long now) {
    consumerSequence++;
    streamSequence = entry.revision();
    if (pendingAcks != null) {
      pendingAcks.delivered(entry.revision(), consumerSequence, now);
    }
  }

  void recordRedelivery(PendingAcks.Pending pending, long now) {
    consumerSequence++;
    if (pendingAcks != null) {
      pendingAcks.deliveredAgain(pending, now);
    }
  }

  /** Sets the time of the last delivery to now. */
  void markActive() {
    lastActive = Instant.now();
  }

  void acknowledge(Acknowledgement acknowledgement, long now) {
    if (pendingAcks == null) {
      return;
    }
    long sequence = acknowledgement.streamSequence();
    switch (acknowledgement.kind()) {
      case ACK, ACK_AND_NEXT -> pendingAcks.acknowledged(sequence);
      case NAK -> pendingAcks.dueAt(sequence, now + acknowledgement.delayNanos());
      case IN_PROGRESS -> pendingAcks.inProgress(sequence, now);
      case TERMINATED -> pendingAcks.discard(sequence);
    }
  }

  /**
   * Returns the acknowledgement floor, or the delivered position if no acknowledgements are
   * expected.
   */
  PendingAcks.Floor floor() {
    if (consumerSequence == 0) {
      return new PendingAcks.Floor(0, 0);
    }
    var delivered = new PendingAcks.Floor(consumerSequence, streamSequence);
    return pendingAcks == null ? delivered : pendingAcks.floor(delivered);
  }
}
