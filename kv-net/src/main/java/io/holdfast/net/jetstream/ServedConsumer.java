package io.holdfast.net.jetstream;

import io.holdfast.net.connection.Reply;
import io.holdfast.net.connection.Router;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** The lifecycle shared by push and pull consumers. State is confined to {@link #home}; methods marked thread-safe submit their work to it. Each turn delivers a small slice and then yields the thread. */
abstract class ServedConsumer {
static final int SLICE_ENTRIES = 64;

final Router router;
final Deliveries deliveries;
final Absence absence;

/** A single instance, so that a connection can merge repeated registrations. */
final Runnable wakeUp = this::wake;

private final StreamName stream; private final ConsumerConfig config; private final Instant created; private final ScheduledExecutorService home; private final ConsumerListener listener;
private final AtomicBoolean woken = new AtomicBoolean();
private @Nullable ConsumerFeed feed;
private boolean closed;

ServedConsumer(StreamName stream, ConsumerConfig config, Instant created, Router router, ScheduledExecutorService home, ConsumerListener listener) {
this.stream = stream; this.config = config; this.created = created; this.router = router; this.home = home; this.listener = listener; this.deliveries = new Deliveries(stream, config); this.absence = new Absence(home, config.inactiveThreshold(), this::suspend, this::endNow); }

/** Creates a push or pull consumer, depending on {@code config}. */
static ServedConsumer of(StreamName stream, ConsumerConfig config, Instant created, Router router, ScheduledExecutorService home, ConsumerListener listener) { return config.isPull() ? new PullConsumer(stream, config, created, router, home, listener) : new PushConsumer(stream, config, created, router, home, listener); }

/** Delivers the next slice of messages, if possible. */
abstract void turn(ConsumerFeed source);

/** Releases the subclass's timers and requests. Called once. */
abstract void onClose();

abstract ConsumerState state();

/** Applies an acknowledgement, if this consumer expects any, and confirms it. Thread-safe. */
abstract void take(Acknowledgement acknowledgement, Reply reply);

final StreamName stream() { return stream; }

final ConsumerConfig config() { return config; }

final Instant created() { return created; }

final ScheduledExecutorService home() { return home; }

/** Returns the feed, or null before the start and after closing. */
final @Nullable ConsumerFeed feed() { return feed; }

final boolean isClosed() { return closed; }

/** Starts delivering from {@code source} and takes ownership of it. */
final void start(ConsumerFeed source) { if (closed) { source.close(); return; } feed = source; deliveries.startAfter(source.position()); reportProgress(); wake(); }

/** Starts delivering from a saved position. */
final void resume(RememberedConsumer from, ConsumerFeed source) { start(source); deliveries.resumeAfter(from.consumerSequence(), from.streamSequence()); }

/** Returns the state needed to {@link #resume}, or null if the consumer is not running. */
final @Nullable RememberedConsumer remember() { if (feed == null || !listener.finds(this)) { return null; }
PendingAcks.Floor position = deliveries.resumption();
return new RememberedConsumer(RememberedConsumer.Id.of(this), feed.incarnation(), created, position.consumerSequence(), position.streamSequence(), feed.newestOnlyUpTo(), config.echo().json()); }

final void reportProgress() { listener.progressed(this); }

/** Returns a consistent snapshot of the state. Thread-safe. */
final CompletableFuture<ConsumerState> info() { return CompletableFuture.supplyAsync(this::state, home); }

/** Schedules a turn unless one is pending. Thread-safe. */
final void wake() { if (woken.compareAndSet(false, true)) { home.execute(this::runTurn); } }

private void runTurn() {
// Clear the flag first, so that a change during this turn schedules another.
woken.set(false); if (feed != null) { turn(feed); } }

private void suspend() { if (feed != null) { feed.rest(); } }

/** Closes the consumer asynchronously. Idempotent and thread-safe. */
final void end() { home.execute(this::endNow); }

/** Closes the consumer. Idempotent. */
final void endNow() { if (closed) { return; } closed = true; absence.over(); onClose(); if (feed != null) { feed.close(); feed = null; } listener.ended(this); }
}
