package io.holdfast.net.server.internal.jetstream.consumer;

import io.holdfast.kv.Bytes;
import io.holdfast.net.server.internal.connection.Reply;
import io.holdfast.net.server.internal.connection.Router;
import io.holdfast.net.server.internal.jetstream.consumer.config.AckPolicy;
import io.holdfast.net.server.internal.jetstream.consumer.config.ConsumerConfig;
import io.holdfast.net.server.internal.jetstream.consumer.feed.ConsumerFeed;
import io.holdfast.net.server.internal.jetstream.wire.ApiError;
import io.holdfast.net.server.internal.jetstream.wire.StreamName;
import io.holdfast.net.server.internal.protocol.Message;
import java.time.Instant;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A consumer that delivers in response to pull requests, round-robin with one message each.
 * Read-ahead is small, so nothing accumulates for a client that stops reading (guarantee G24).
 */
final class PullConsumer extends AbstractConsumer {
  private static final long MAX_SLEEP_NANOS = TimeUnit.HOURS.toNanos(1);

  private final WaitingRequests waiting;

  private @Nullable ReadAhead readAhead;
  private @Nullable Future<?> timer;

  PullConsumer(
      StreamName stream,
      ConsumerConfig config,
      Instant created,
      Router router,
      ScheduledExecutorService executor,
      ConsumerListener listener) {
    super(stream, config, created, router, executor, listener);
    this.waiting = new WaitingRequests(router, config.pull().maxWaiting());
  }

  @Override
  void acknowledge(Acknowledgement acknowledgement, Reply reply) {
    executor()
        .execute(() -> {
          deliveries.acknowledge(acknowledgement, System.nanoTime());
          reportProgress();
          inactivity.cancel();
          String replyTo = reply.subject();
          if (acknowledgement.kind() == Acknowledgement.Kind.ACK_AND_NEXT) {
            if (replyTo != null) {
              enqueue(replyTo, acknowledgement.request());
            }
          } else if (config().acks().policy() != AckPolicy.NONE) {
            confirm(acknowledgement, reply);
          }
          wake();
        });
  }

  /** Submits a pull request whose messages go to {@code replyTo}. Thread-safe. */
  void submit(String replyTo, Bytes request) {
    executor().execute(() -> enqueue(replyTo, request));
  }

  private void enqueue(String replyTo, Bytes body) {
    if (isClosed()) {
      router.send(ControlMessages.status(replyTo, closedStatus()));
      return;
    }
    inactivity.cancel();
    PullRequest request;
    try {
      request = PullRequest.parse(body);
    } catch (ApiError bad) {
      router.send(ControlMessages.status(replyTo, "400 " + bad.description()));
      return;
    }
    String refusal = request.refusal(config().pull());
    if (refusal == null && !waiting.add(new WaitingRequest(replyTo, request, System.nanoTime()))) {
      refusal = "409 Exceeded MaxWaiting";
    }
    if (refusal != null) {
      router.send(ControlMessages.status(replyTo, refusal));
    }
    wake();
  }

  @Override
  ConsumerState state() {
    ConsumerFeed feed = feed();
    long unread = feed == null ? 0 : feed.pending();
    long pending = unread + (readAhead == null ? 0 : readAhead.buffered());
    return ConsumerState.of(this, created(), deliveries, pending, waiting.size(), false);
  }

  @Override
  void deliverSlice(ConsumerFeed source) {
    if (readAhead == null) {
      readAhead = new ReadAhead(source, deliveries);
    }
    ReadAhead entries = readAhead;
    long now = System.nanoTime();
    waiting.expire(now);
    boolean more = true;
    for (int sent = 0; more && sent < SLICE_ENTRIES; sent++) {
      more = serveOne(entries, now);
      if (isClosed()) {
        return;
      }
    }
    if (more) {
      wake();
    }
    waiting.sendHeartbeats(now, deliveries.consumerSequence(), deliveries.streamSequence());
    scheduleWakeUp(now);
  }

  /** Serves the next request in turn. Returns false if no progress is possible. */
  private boolean serveOne(ReadAhead entries, long now) {
    WaitingRequests.Turn turn = waiting.next(wakeUp);
    if (turn == null) {
      return false;
    }
    WaitingRequest request = turn.request();
    ReadAhead.Next next = entries.next(request.messagesLeft(), now);
    if (next == null) {
      if (entries.isDeleted()) {
        closeNow();
      } else {
        waiting.endNoWaitRequests();
      }
      return false;
    }
    Message message = deliveries.message(next.entry(), next.delivery(), next.pending());
    if (!request.fits(message.size())) {
      waiting.end(request, "409 Message Size Exceeds MaxBytes");
      return true;
    }
    entries.consume(next, now);
    turn.interest().deliver(message);
    deliveries.markActive();
    reportProgress();
    request.sent(message.size(), now);
    waiting.served(request);
    return true;
  }

  /** Schedules a wake-up for the next request expiry, heartbeat or redelivery. */
  private void scheduleWakeUp(long now) {
    if (timer != null) {
      timer.cancel(false);
      timer = null;
    }
    if (waiting.isEmpty()) {
      inactivity.start();
      return;
    }
    inactivity.cancel();
    long nanos = waiting.nanosToNextEvent(now, MAX_SLEEP_NANOS);
    PendingAcks acks = deliveries.pendingAcks();
    Long due = acks == null ? null : acks.nextDueNanos();
    // If all clients have a backlog, the first one to drain it wakes this consumer.
    if (due != null && !waiting.allBacklogged()) {
      nanos = Math.min(nanos, Math.max(0, due - now));
    }
    timer = executor().schedule(wakeUp, nanos, TimeUnit.NANOSECONDS);
  }

  @Override
  void onClose() {
    if (timer != null) {
      timer.cancel(false);
    }
    waiting.endAll(closedStatus());
    readAhead = null;
  }
}
