package io.holdfast.net.jetstream;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.Entry;
import io.holdfast.net.connection.Interest;
import io.holdfast.net.connection.Reply;
import io.holdfast.net.connection.Router;
import io.holdfast.net.protocol.Message;
import java.time.Instant;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * A consumer that pushes messages to its deliver subject. It reads only while there is a subscriber without a backlog and both flow control and the acknowledgement limit allow it, so it queues nothing (guarantee G24).
 */
final class PushConsumer extends ServedConsumer {
  private static final long SLICE_BYTES = 256 * 1024;

  private final FlowWindow flow;

  private long lastSentNanos = System.nanoTime();
  private @Nullable Future<?> heartbeat;
  private @Nullable Future<?> redelivery;

  PushConsumer(
      StreamName stream,
      ConsumerConfig config,
      Instant created,
      Router router,
      ScheduledExecutorService home,
      ConsumerListener listener) {
    super(stream, config, created, router, home, listener);
    this.flow = new FlowWindow(config.flowControl(), stream.stream(), config.name());
  }









  @Override
  void take(Acknowledgement acknowledgement, Reply reply) {
    if (config().acks().policy() == AckPolicy.NONE) {
      return;
    }
    home().execute(
        () -> {
          deliveries.take(acknowledgement, System.nanoTime());
          reportProgress();
          reply.send(Bytes.EMPTY);
          wake();
        });
  }

  /**
 * Handles the reply to a flow control request. Thread-safe.
 */
  void flowAnswered(String subject) {
    home().execute(
        () -> {
          if (flow.answered(subject)) {
            wake();
          }
        });
  }

  @Override
  ConsumerState state() {
    ConsumerFeed feed = feed(); long pending = feed == null ? 0 : feed.pending();
    boolean bound = !router.interest(config().deliverSubject()).isEmpty();
    return ConsumerState.of(this, created(), deliveries, pending, 0, bound);
  }

  @Override void turn(ConsumerFeed source) {
    Interest interest = router.interest(config().deliverSubject());
    if (interest.isEmpty()) {
      awaitInterest();
      return;
    }
    haveInterest();
    if (!interest.hasRoom()) {
      interest.whenRoom(wakeUp);
      return;
    }
    PendingAcks acks = deliveries.pendingAcks();
    if (acks != null) {
      redeliver(acks, source, interest);
    }
    long room = flow.room();
    int most = Math.min(SLICE_ENTRIES, deliveries.room());
    if (room > 0 && most > 0) {
      deliver(source, most, Math.min(SLICE_BYTES, room), interest);
    }
    if (acks != null && !isClosed()) {
      awaitRedelivery(acks);
    }
  }

  private void deliver(ConsumerFeed source, int most, long bytes, Interest interest) {
    ConsumerFeed.Slice slice = source.read(most, bytes);
    if (slice == null) {
      endNow();
      return;
    }
    long now = System.nanoTime();
    long pending = slice.pending() + slice.entries().size();
    for (Entry entry : slice.entries()) {
      pending--;
      Message message = deliveries.message(entry, 1, pending);
      deliveries.first(entry, now);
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
    for (int sent = 0; due != null && sent < SLICE_ENTRIES && flow.room() > 0; sent++) {
      Entry entry = source.at(due.streamSequence());
      if (entry == null) {
        acks.forget(due.streamSequence());
      } else {
        Message message = deliveries.message(entry, due.deliveries() + 1, pending);
        deliveries.again(due, now);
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
    if (due != null && flow.room() > 0) {
      long nanos = Math.max(0, due - System.nanoTime());
      redelivery = home().schedule(wakeUp, nanos, TimeUnit.NANOSECONDS);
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
    deliveries.active();
    reportProgress();
    lastSentNanos = System.nanoTime();
  }

  private void haveInterest() {
    absence.over();
    if (heartbeat == null && !config().heartbeat().isZero()) {
      lastSentNanos = System.nanoTime();
      scheduleHeartbeat(config().heartbeat().toNanos());
    }
  }

  private void awaitInterest() {
    if (heartbeat != null) {
      heartbeat.cancel(false);
      heartbeat = null;
    }
    absence.begin();
  }

  private void scheduleHeartbeat(long nanos) {
    heartbeat = home().schedule(this::beat, nanos, TimeUnit.NANOSECONDS);
  }

  private void beat() {
    heartbeat = null;
    if (isClosed()) {
      return;
    }
    Interest interest = router.interest(config().deliverSubject());
    if (interest.isEmpty()) {
      awaitInterest();
      return;
    }
    long interval = config().heartbeat().toNanos();
    long silence = System.nanoTime() - lastSentNanos;
    if (silence >= interval) {
      // A client with a backlog is still receiving data and needs no heartbeat.
      if (interest.hasRoom()) {
        interest.deliver(heartbeatMessage());
      }
      lastSentNanos = System.nanoTime();
      silence = 0;
    }
    scheduleHeartbeat(interval - silence);
  }

  private Message heartbeatMessage() {
    long delivered = deliveries.streamSequence();
    ConsumerFeed feed = feed(); long considered = feed == null ? delivered : Math.max(delivered, feed.position());
    return ControlMessages.heartbeat(
        config().deliverSubject(), deliveries.consumerSequence(), considered, flow.openRequest());
  }


@Override void onClose() { if (heartbeat != null) { heartbeat.cancel(false); } if (redelivery != null) { redelivery.cancel(false); } } }
