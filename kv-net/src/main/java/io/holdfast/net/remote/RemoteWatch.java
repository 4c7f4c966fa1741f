package io.holdfast.net.remote;

import io.github.resilience4j.core.IntervalFunction;
import io.holdfast.kv.BucketId;
import io.holdfast.kv.CompactedException;
import io.holdfast.kv.Entry;
import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.NotFoundException;
import io.holdfast.kv.UnauthorisedException;
import io.holdfast.kv.Watch;
import io.holdfast.kv.WatchListener;
import io.holdfast.kv.WatchOptions;
import io.holdfast.kv.time.DurationText;
import io.holdfast.kv.time.ListenerCall;
import io.holdfast.kv.time.Mailbox;
import io.holdfast.kv.time.Scheduler.Cancellation;
import io.holdfast.net.json.JsonFields;
import io.holdfast.net.remote.Call.Effect;
import io.holdfast.net.remote.Call.Lane;
import io.holdfast.net.remote.Link.Incoming;
import io.holdfast.net.remote.Link.Outgoing;
import io.holdfast.net.remote.ServerFeatures.Feature;
import io.holdfast.net.remote.Streams.Standing;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A watch built on successive server consumers, each resuming after the last delivered revision (guarantees G20 to G23). A missed delivery, a reconnect or 2.5 heartbeat intervals of silence replace the consumer. Lost history or a recreated bucket triggers a resync. <p>State and listener calls are confined to the mailbox. Only the future, the revision and {@code closed}, which is checked before each listener call, are shared.
 */
final class RemoteWatch implements Watch {
  private static final Logger log = LoggerFactory.getLogger(RemoteWatch.class);

  private final Watches home;
  private final String bucket;
  private final WatchOptions options;
  private final WatchListener listener;
  private final ListenerCall calls;
  private final KeyFilters filters;
  private final WatchPosition position;
  private final IntervalFunction backoff;
  private final Mailbox mailbox;
  private final CompletableFuture<Void> positioned = new CompletableFuture<>();
  private volatile boolean closed;

  private @Nullable ConsumerFeed feed;
  private Standing standing = new Standing(0, 0, 0, false);
  private boolean relisted;
  private int failures;
  private int beginnings;

  /**
 * Whether a consumer info request is in flight.
 */
  private boolean asking;

  private final SilenceTimer silence;
  private Cancellation pause = () -> {};

  /**
 * {@code told} runs the mailbox and therefore the listener.
 */
  RemoteWatch(
      Watches home, String bucket, WatchOptions options, WatchListener listener, Executor told) {
    this.home = home;
    this.bucket = bucket;
    this.options = options;
    this.listener = listener;
    this.calls = new ListenerCall("bucket '" + bucket + "'", home.scheduler().clock());
    this.filters = KeyFilters.of(options.filters());
    this.position = new WatchPosition(options.start());
    this.backoff = home.backoff();
    this.mailbox = new Mailbox(told);
    var longest = Duration.ofNanos(home.heartbeat().toNanos() * 5 / 2);
    this.silence = new SilenceTimer(home.scheduler(), mailbox, longest, () -> isSilentFor(longest));
  }

  void start() {
    mailbox.execute(this::begin);
  }

  /**
 * Restarts the watch, because deliveries may have been lost with the old connection.
 */
  void reconnected() {
    mailbox.execute(this::begin);
  }

  /**
 * Returns a future that completes when the start revision is known or its lookup has failed.
 */
  CompletableFuture<Void> positioned() {
    return positioned;
  }

  @Override
  public long revision() {
    return position.revision();
  }

  @Override
  public void close() {
    closed = true;
    positioned.complete(null);
    home.ended(this);
    mailbox.execute(this::release);
  }

  /**
 * Terminates the watch and notifies the listener.
 */
  void end(HoldfastException why) {
    mailbox.execute(() -> ended(why));
  }

  private void begin() {
    release();
    if (closed) {
      return;
    }
    if (beginnings > 0) {
      home.events().resumed();
    }
    int beginning = ++beginnings;
    asking = false;
    home.streams()
        .standing(bucket, Lane.RESERVED)
        .whenComplete((found, failure) -> ifCurrent(beginning, () -> stands(found, failure)));
  }

  private void stands(@Nullable Standing found, @Nullable Throwable failure) {
    if (found == null) {
      failed(failure);
      return;
    }
    standing = found;
    long seen = position.revision();
    if (position.arrive(found)) {
      relisted = true;
      position.relist(found);
      home.events().resynced();
      log.info(
          "Resyncing the watch of bucket '{}': history after revision {} is unavailable (the bucket is at {})",
          bucket,
          seen,
          found.lastRevision());
      tell(
          "a resync event",
          () -> listener.onResync(new CompactedException(bucket, Math.max(1, found.traceFloor()))));
    }
    positioned.complete(null);
    open();
  }

  private void open() {
    int beginning = beginnings;
    var request =
        new ConsumerRequest(
            bucket,
            home.newName(),
            home.link().inbox(),
            filters.asked(home.server().has(Feature.SEVERAL_FILTERS)),
            position.policy(relisted),
            position.revision() + 1,
            options.values(),
            home.heartbeat());
    var opened =
        new ConsumerFeed(
            home.link(), request, message -> ifCurrent(beginning, () -> received(message)));
    feed = opened;
    silence.heard();
    var message = request.create();
    home.requester()
        .make(
            new Call(
                "watch bucket '" + bucket + "'", Lane.RESERVED, Effect.REPEATABLE, left -> message))
        .whenComplete((reply, failure) -> ifCurrent(beginning, () -> created(reply, failure)));
  }

  private void created(@Nullable Reply reply, @Nullable Throwable failure) {
    ConsumerFeed current = feed;
    if (reply == null || current == null) {
      failed(failure);
      return;
    }
    try {
      JsonFields info = Streams.result(reply, bucket);
      long waiting =
          info.number("num_pending", 0) + info.object("delivered").number("consumer_seq", 0);
      current.created(waiting);
      silence.heard();
      lookAgain(waiting == 0);
    } catch (RuntimeException e) {
      failed(e);
    }
  }

  /**
 * Checks that the bucket was not recreated just before the consumer was created, which would skip the new bucket's first entries.
 */
  private void lookAgain(boolean nothingWaits) {
    int beginning = beginnings;
    home.streams()
        .standing(bucket, Lane.RESERVED)
        .whenComplete(
            (found, failure) ->
                ifCurrent(beginning, () -> confirmed(found, failure, nothingWaits)));
  }

  private void confirmed(
      @Nullable Standing found, @Nullable Throwable failure, boolean nothingWaits) {
    ConsumerFeed current = feed;
    if (found == null || current == null) {
      failed(failure);
      return;
    }
    if (position.isOvertaken(found)) {
      log.info("Restarting the watch of bucket '{}': the bucket was recreated or lost history", bucket);
      begin();
      return;
    }
    failures = 0;
    silence.watch();
    if (nothingWaits) {
      synced(standing.lastRevision());
    }
    for (Incoming message : current.confirm()) {
      if (current.isOpen()) {
        received(message);
      }
    }
  }

  private void received(Incoming message) {
    silence.heard();
    ConsumerFeed current = feed;
    if (current == null || current.holds(message)) {
      return;
    }
    try {
      if (ConsumerFeed.isControl(message)) {
        control(current, message);
      } else {
        delivered(current, message, AckSubject.parse(message.replyTo()));
      }
    } catch (RuntimeException e) {
      log.warn("Restarting the watch of bucket '{}' after a malformed message", bucket, e);
      again();
    }
  }

  private void control(ConsumerFeed current, Incoming message) {
    if (!current.control(message)) {
      log.info("Restarting the watch of bucket '{}' after a missed delivery", bucket);
      begin();
    } else if (ConsumerFeed.isHeartbeat(message)) {
      looked(ConsumerFeed.looked(message), ConsumerFeed.isStalled(message));
    }
  }

  /**
 * A consumer stalled by flow control has more to send, so its heartbeat does not complete the initial state.
 */
  private void looked(long revision, boolean stalled) {
    if (!stalled && revision >= standing.lastRevision()) {
      synced(standing.lastRevision());
    }
    if (home.server().holdfast()) {
      position.advance(revision);
    }
  }

  private void delivered(ConsumerFeed current, Incoming message, AckSubject delivery) {
    if (!current.isNext(delivery)) {
      log.info("Restarting the watch of bucket '{}' after a missed delivery", bucket);
      begin();
      return;
    }
    if (delivery.revision() > position.revision()) {
      Entry entry =
          StoredMessage.delivered(
              new BucketId(bucket, position.incarnation()), message, delivery, options.values());
      if (filters.match(entry.key()) && (options.markers() || !entry.isMarker())) {
        tell(entry.key(), () -> listener.onEntry(entry));
      }
      position.advance(delivery.revision());
    }
    boolean exact = home.server().holdfast() || position.synced();
    if (exact ? delivery.pending() == 0 : current.completes(delivery)) {
      synced(Math.max(standing.lastRevision(), delivery.revision()));
      tell("a sync event", () -> listener.onCaughtUp(position.revision()));
    } else if (delivery.revision() >= standing.lastRevision()) {
      askWhetherAll(current);
    }
  }

  /**
 * Requests consumer info when the initial revision has been passed but entries are still reported as pending. Under continuous writes, nats-server 2.9.10 keeps counting entries that were overwritten.
 */
  private void askWhetherAll(ConsumerFeed current) {
    if (position.synced() || asking || home.server().holdfast()) {
      return;
    }
    asking = true;
    int beginning = beginnings;
    Outgoing question = current.info();
    home.requester()
        .make(
            new Call("watch bucket '" + bucket + "'", Lane.RESERVED, Effect.READ, left -> question))
        .whenComplete((reply, failure) -> ifCurrent(beginning, () -> answered(current, reply)));
  }

  /**
 * If the request failed, the next delivery repeats it.
 */
  private void answered(ConsumerFeed current, @Nullable Reply reply) {
    asking = false;
    if (reply != null && reply.error().isEmpty() && current.isAll(reply.result())) {
      synced(Math.max(standing.lastRevision(), position.revision()));
    }
  }

  private void synced(long revision) {
    if (position.synced()) {
      return;
    }
    position.sync();
    position.advance(revision);
    tell("a sync event", () -> listener.onSynced(position.revision()));
  }

  /**
 * Runs {@code task} in the mailbox unless the watch has since restarted or closed.
 */
  private void ifCurrent(int beginning, Runnable task) {
    mailbox.execute(
        () -> {
          if (beginning == beginnings && !closed) {
            task.run();
          }
        });
  }

  private void isSilentFor(Duration longest) {
    log.info(
        "Restarting the watch of bucket '{}': no message or heartbeat for {}",
        bucket,
        DurationText.display(longest));
    home.link().checkServer();
    begin();
  }

  private void failed(@Nullable Throwable failure) {
    positioned.complete(null);
    HoldfastException why =
        Failures.ours(failure == null ? new IllegalStateException("no answer") : failure);
    if (why instanceof NotFoundException
        || why instanceof UnauthorisedException
        || why instanceof InvalidArgumentException) {
      ended(why);
      return;
    }
    log.debug("Cannot start the watch of bucket '{}', will retry: {}", bucket, why.getMessage());
    again();
  }

  private void again() {
    release();
    failures++;
    int beginning = ++beginnings;
    pause =
        home.scheduler()
            .schedule(
                Duration.ofMillis(backoff.apply(Math.min(failures, 1000))),
                () -> ifCurrent(beginning, this::begin));
  }

  private void ended(HoldfastException why) {
    positioned.complete(null);
    release();
    beginnings++;
    if (!closed) {
      tell("the close event", () -> listener.onClosed(why));
      closed = true;
      home.ended(this);
    }
  }

  private void release() {
    pause.cancel();
    silence.stop();
    ConsumerFeed current = feed;
    feed = null;
    if (current != null) {
      current.close();
    }
  }

  private void tell(String event, Runnable call) {
    if (!closed) {
      calls.tell(event, call);
    }
  }
}
