package io.holdfast.net.server.internal.jetstream.consumer;

import io.holdfast.net.server.internal.jetstream.consumer.config.ConsumerConfig;
import io.holdfast.net.server.internal.jetstream.wire.StreamName;
import io.holdfast.net.server.internal.jetstream.wire.Timestamps;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot of a consumer's state.
 *
 * @param consumerSequence the number of deliveries
 * @param streamSequence the last revision delivered, or the one before the start position
 * @param lastActive the time of the last delivery, or null
 * @param acknowledged the position up to which all messages are acknowledged
 * @param ackPending the number of unacknowledged messages
 * @param redelivered how many of those were delivered more than once
 * @param waiting the number of waiting pull requests
 * @param pending the number of matching messages not yet delivered
 * @param bound whether the deliver subject has a subscriber
 */
record ConsumerState(
    StreamName stream,
    ConsumerConfig config,
    Instant created,
    long consumerSequence,
    long streamSequence,
    @Nullable Instant lastActive,
    PendingAcks.Floor acknowledged,
    int ackPending,
    int redelivered,
    int waiting,
    long pending,
    boolean bound) {

  static ConsumerState of(
      AbstractConsumer consumer,
      Instant created,
      DeliveryTracker deliveries,
      long pending,
      int waiting,
      boolean bound) {
    PendingAcks acks = deliveries.pendingAcks();
    return new ConsumerState(
        consumer.stream(),
        consumer.config(),
        created,
        deliveries.consumerSequence(),
        deliveries.streamSequence(),
        deliveries.lastActive(),
        deliveries.floor(),
        acks == null ? 0 : acks.size(),
        acks == null ? 0 : acks.redelivered(),
        waiting,
        pending,
        bound);
  }

  /** Returns the consumer info object of the JetStream API. */
  Map<String, Object> json() {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("stream_name", stream.stream());
    json.put("name", config.name());
    json.put("created", Timestamps.format(created));
    json.put("config", config.echo().fields());
    json.put("delivered", sequences(consumerSequence, streamSequence));
    json.put(
        "ack_floor", sequences(acknowledged.consumerSequence(), acknowledged.streamSequence()));
    json.put("num_ack_pending", ackPending);
    json.put("num_redelivered", redelivered);
    json.put("num_waiting", waiting);
    json.put("num_pending", pending);
    if (bound) {
      json.put("push_bound", true);
    }
    json.put("ts", Timestamps.format(Instant.now()));
    return json;
  }

  private Map<String, Object> sequences(long consumer, long stream) {
    Map<String, Object> sequences = new LinkedHashMap<>();
    sequences.put("consumer_seq", consumer);
    sequences.put("stream_seq", stream);
    if (lastActive != null) {
      sequences.put("last_active", Timestamps.format(lastActive));
    }
    return sequences;
  }
}
