package io.holdfast.net.server.internal.jetstream.consumer;

import io.holdfast.net.server.internal.connection.Reply;
import io.holdfast.net.server.internal.connection.Router;
import io.holdfast.net.server.internal.jetstream.consumer.config.ConsumerConfig;
import io.holdfast.net.server.internal.jetstream.consumer.feed.ConsumerFeed;
import io.holdfast.net.server.internal.jetstream.wire.StreamName;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * The lifecycle shared by push and pull consumers. State is confined to {@link #executor}; methods
 * marked thread-safe submit their work to it. Each turn delivers a small slice and then yields the
 * thread.
 */
public abstract class AbstractConsumer {
  static final int SLICE_ENTRIES = 64;

  final Router router;
  final DeliveryTracker deliveries;
  final InactivityTimer inactivity;

  /** A single instance, so that a connection can merge repeated registrations. */
  final Runnable wakeUp = this::wake;

  private final StreamName stream;
  private final ConsumerConfig config;
  private final Instant created;
  private final ScheduledExecutorService executor;
  private final ConsumerListener listener;
  private final AtomicBoolean scheduled = new AtomicBoolean();
  private @Nullable ConsumerFeed feed;
  private boolean closed;
  private volatile boolean moving;

  AbstractConsumer(
      StreamName stream,
      ConsumerConfig config,
      Instant created,
      Router router,
      ScheduledExecutorService executor,
      ConsumerListener listener) {
    this.stream = stream;
    this.config = config;
    this.created = created;
    this.router = router;
    this.executor = executor;
    this.listener = listener;
    this.deliveries = new DeliveryTracker(stream, config);
    this.inactivity =
        new InactivityTimer(
            executor, config.inactiveThreshold(), this::suspend, () -> listener.onInactive(this));
  }

  /** Creates a push or pull consumer, depending on {@code config}. */
  static AbstractConsumer of(
      StreamName stream,
      ConsumerConfig config,
      Instant created,
      Router router,
      ScheduledExecutorService executor,
      ConsumerListener listener) {
    return config.isPull()
        ? new PullConsumer(stream, config, created, router, executor, listener)
        : new PushConsumer(stream, config, created, router, executor, listener);
  }

  /** Delivers the next slice of messages, if possible. */
  abstract void deliverSlice(ConsumerFeed source);

  /** Releases the subclass's timers and requests. Called once. */
  abstract void onClose();

  abstract ConsumerState state();

  /** Applies an acknowledgement, if this consumer expects any, and confirms it. Thread-safe. */
  abstract void acknowledge(Acknowledgement acknowledgement, Reply reply);

  final StreamName stream() {
    return stream;
  }

  final ConsumerConfig config() {
    return config;
  }

  final Instant created() {
    return created;
  }

  final ScheduledExecutorService executor() {
    return executor;
  }

  /** Returns the feed, or null before the start and after closing. */
  final @Nullable ConsumerFeed feed() {
    return feed;
  }

  final boolean isClosed() {
    return closed;
  }

  /** Starts delivering from {@code source} and takes ownership of it. */
  final void start(ConsumerFeed source) {
    if (closed) {
      source.close();
      return;
    }
    feed = source;
    deliveries.startAfter(source.position());
    reportProgress();
    wake();
  }

  /** Starts delivering from a saved position. */
  final void resume(ConsumerCheckpoint from, ConsumerFeed source) {
    start(source);
    deliveries.resumeAfter(from.consumerSequence(), from.streamSequence());
  }

  /** Returns the state needed to {@link #resume}, or null if the consumer is not running. */
  final @Nullable ConsumerCheckpoint checkpoint() {
    if (feed == null || !listener.isRegistered(this)) {
      return null;
    }
    PendingAcks.Floor position = deliveries.resumePosition();
    return new ConsumerCheckpoint(
        ConsumerCheckpoint.Id.of(this),
        feed.incarnation(),
        created,
        position.consumerSequence(),
        position.streamSequence(),
        feed.newestOnlyUpTo(),
        config.echo().json());
  }

  /** Records that the consumer will continue elsewhere after it closes. Thread-safe. */
  final void markMoving() {
    moving = true;
  }

  /** Returns the status for pull requests after closing. Clients give up on a deleted consumer. */
  final String closedStatus() {
    return moving ? "409 Leadership Change" : "409 Consumer Deleted";
  }

  final void confirm(Acknowledgement acknowledgement, Reply reply) {
    // After a failover, a delivery of the previous leader is unknown and will be repeated.
    if (!config.durable() || acknowledgement.streamSequence() <= deliveries.streamSequence()) {
      listener.confirm(this, reply);
    }
  }

  final void reportProgress() {
    listener.onProgress(this);
  }

  /** Returns a consistent snapshot of the state. Thread-safe. */
  final CompletableFuture<ConsumerState> info() {
    return CompletableFuture.supplyAsync(this::state, executor);
  }

  /** Schedules a turn unless one is pending. Thread-safe. */
  final void wake() {
    if (scheduled.compareAndSet(false, true)) {
      executor.execute(this::runTurn);
    }
  }

  private void runTurn() {
    // Clear the flag first, so that a change during this turn schedules another.
    scheduled.set(false);
    if (feed != null) {
      deliverSlice(feed);
    }
  }

  private void suspend() {
    if (feed != null) {
      feed.suspend();
    }
  }

  /** Closes the consumer asynchronously. Idempotent and thread-safe. */
  final void close() {
    executor.execute(this::closeNow);
  }

  /** Closes the consumer. Idempotent. */
  final void closeNow() {
    if (closed) {
      return;
    }
    closed = true;
    inactivity.cancel();
    onClose();
    if (feed != null) {
      feed.close();
      feed = null;
    }
    listener.onClosed(this);
  }
}
