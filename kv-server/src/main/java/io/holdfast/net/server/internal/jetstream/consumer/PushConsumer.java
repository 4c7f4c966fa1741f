package io.holdfast.net.server.internal.jetstream.consumer;

import io.holdfast.kv.Entry;
import io.holdfast.net.server.internal.connection.Interest;
import io.holdfast.net.server.internal.connection.Reply;
import io.holdfast.net.server.internal.connection.Router;
import io.holdfast.net.server.internal.jetstream.consumer.config.AckPolicy;
import io.holdfast.net.server.internal.jetstream.consumer.config.ConsumerConfig;
import io.holdfast.net.server.internal.jetstream.consumer.feed.ConsumerFeed;
import io.holdfast.net.server.internal.jetstream.wire.StreamName;
import io.holdfast.net.server.internal.protocol.Message;
import java.time.Instant;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A consumer that pushes messages to its deliver subject. It reads only while there is a subscriber
 * without a backlog and both flow control and the acknowledgement limit allow it, so it queues
 * nothing (guarantee G24).
 */
final class PushConsumer extends AbstractConsumer {
  private static final long SLICE_BYTES = 256 * 1024;

  private final FlowWindow flow;
  private final BooleanSupplier isolated;

  private long lastSentNanos = System.nanoTime();
  private @Nullable Future<?> heartbeat;
  private @Nullable Future<?> redelivery;

  PushConsumer(
      StreamName stream,
      ConsumerConfig config,
      Instant created,
      Router router,
      ScheduledExecutorService executor,
      ConsumerListener listener) {
    super(stream, config, created, router, executor, listener);
    this.flow = new FlowWindow(config.flowControl(), stream.stream(), config.name());
    this.isolated = listener::isIsolated;
  }

  @Override
  void acknowledge(Acknowledgement acknowledgement, Reply reply) {
    if (config().acks().policy() == AckPolicy.NONE) {
      return;
    }
    executor()
        .execute(() -> {
          deliveries.acknowledge(acknowledgement, System.nanoTime());
          reportProgress();
          confirm(acknowledgement, reply);
          wake();
        });
  }

  /** Handles the reply to a flow control request. Thread-safe. */
  void onFlowControlReply(String subject) {
    executor()
        .execute(() -> {
          if (flow.onReply(subject)) {
            wake();
          }
        });
  }

  @Override
  ConsumerState state() {
    ConsumerFeed feed = feed();
    long pending = feed == null ? 0 : feed.pending();
    boolean bound = !router.interest(config().deliverSubject()).isEmpty();
    return ConsumerState.of(this, created(), deliveries, pending, 0, bound);
  }

  @Override
  void deliverSlice(ConsumerFeed source) {
    Interest interest = router.interest(config().deliverSubject());
    if (interest.isEmpty()) {
      onUnsubscribed();
      return;
    }
    onSubscribed();
    if (!interest.hasRoom()) {
      interest.whenRoom(wakeUp);
      return;
    }
    PendingAcks acks = deliveries.pendingAcks();
    if (acks != null) {
      redeliver(acks, source, interest);
    }
    long capacity = flow.capacity();
    int max = Math.min(SLICE_ENTRIES, deliveries.capacity());
    if (capacity > 0 && max > 0) {
      deliver(source, max, Math.min(SLICE_BYTES, capacity), interest);
    }
    if (acks != null && !isClosed()) {
      awaitRedelivery(acks);
    }
  }

  private void deliver(ConsumerFeed source, int max, long bytes, Interest interest) {
    ConsumerFeed.Slice slice = source.read(max, bytes);
    if (slice == null) {
      closeNow();
      return;
    }
    long now = System.nanoTime();
    long pending = slice.pending() + slice.entries().size();
    for (Entry entry : slice.entries()) {
      pending--;
      Message message = deliveries.message(entry, 1, pending);
      deliveries.recordDelivery(entry, now);
      send(message, interest);
    }
    // The feed signals new entries only after an empty read, so keep reading until then.
    if (!slice.entries().isEmpty()) {
      sent();
      wake();
    }
  }

  private void redeliver(PendingAcks acks, ConsumerFeed source, Interest interest) {
    long now = System.nanoTime();
    PendingAcks.Pending due = acks.due(now);
    if (due == null) {
      return;
    }
    long pending = source.pending();
    for (int sent = 0; due != null && sent < SLICE_ENTRIES && flow.capacity() > 0; sent++) {
      Entry entry = source.at(due.streamSequence());
      if (entry == null) {
        acks.discard(due.streamSequence());
      } else {
        Message message = deliveries.message(entry, due.deliveries() + 1, pending);
        deliveries.recordRedelivery(due, now);
        send(message, interest);
        sent();
      }
      due = acks.due(now);
    }
  }

  private void awaitRedelivery(PendingAcks acks) {
    if (redelivery != null) {
      redelivery.cancel(false);
      redelivery = null;
    }
    Long due = acks.nextDueNanos();
    // If the window is full, the flow control reply wakes this consumer.
    if (due != null && flow.capacity() > 0) {
      long nanos = Math.max(0, due - System.nanoTime());
      redelivery = executor().schedule(wakeUp, nanos, TimeUnit.NANOSECONDS);
    }
  }

  private void send(Message message, Interest interest) {
    interest.deliver(message);
    String request = flow.sent(message.size());
    if (request != null) {
      interest.deliver(ControlMessages.flowControl(config().deliverSubject(), request));
    }
  }

  private void sent() {
    deliveries.markActive();
    reportProgress();
    lastSentNanos = System.nanoTime();
  }

  private void onSubscribed() {
    inactivity.cancel();
    if (heartbeat == null && !config().heartbeat().isZero()) {
      lastSentNanos = System.nanoTime();
      scheduleHeartbeat(config().heartbeat().toNanos());
    }
  }

  private void onUnsubscribed() {
    if (heartbeat != null) {
      heartbeat.cancel(false);
      heartbeat = null;
    }
    inactivity.start();
  }

  private void scheduleHeartbeat(long nanos) {
    long early = Math.floorMod(System.nanoTime() + nanos, heartbeatSlack());
    heartbeat = executor().schedule(this::sendHeartbeat, nanos - early, TimeUnit.NANOSECONDS);
  }

  /** Heartbeats may be this early, so that those of many consumers wake the server once. */
  private long heartbeatSlack() {
    return Math.max(1, config().heartbeat().toNanos() / 8);
  }

  private void sendHeartbeat() {
    heartbeat = null;
    if (isClosed()) {
      return;
    }
    Interest interest = router.interest(config().deliverSubject());
    if (interest.isEmpty()) {
      onUnsubscribed();
      return;
    }
    long interval = config().heartbeat().toNanos();
    long silence = System.nanoTime() - lastSentNanos;
    if (silence >= interval - heartbeatSlack()) {
      if (isolated.getAsBoolean()) {
        // A heartbeat would claim that nothing has changed, and NATS clients leave a node only
        // when it closes their connection.
        interest.disconnect();
      } else if (interest.hasRoom()) {
        // A client with a backlog is still receiving data and needs no heartbeat.
        interest.deliver(heartbeatMessage());
      }
      lastSentNanos = System.nanoTime();
      silence = 0;
    }
    scheduleHeartbeat(interval - silence);
  }

  private Message heartbeatMessage() {
    long delivered = deliveries.streamSequence();
    ConsumerFeed feed = feed();
    long considered = feed == null ? delivered : Math.max(delivered, feed.position());
    return ControlMessages.heartbeat(
        config().deliverSubject(), deliveries.consumerSequence(), considered, flow.openRequest());
  }

  @Override
  void onClose() {
    if (heartbeat != null) {
      heartbeat.cancel(false);
    }
    if (redelivery != null) {
      redelivery.cancel(false);
    }
  }
}
