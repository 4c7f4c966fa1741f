package io.holdfast.kv.internal.engine.store;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.BucketStatus;
import io.holdfast.kv.Capabilities;
import io.holdfast.kv.Capabilities.TtlPrecision;
import io.holdfast.kv.Entry;
import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.IndeterminateException;
import io.holdfast.kv.KeyRange;
import io.holdfast.kv.Listing;
import io.holdfast.kv.Names;
import io.holdfast.kv.RangeResult;
import io.holdfast.kv.StoreClosedException;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.Watch;
import io.holdfast.kv.WatchListener;
import io.holdfast.kv.WatchOptions;
import io.holdfast.kv.WatchOptions.Start;
import io.holdfast.kv.internal.Compaction;
import io.holdfast.kv.internal.Supervisor;
import io.holdfast.kv.internal.WriteTurns;
import io.holdfast.kv.internal.engine.command.Command;
import io.holdfast.kv.internal.engine.command.CommandRules;
import io.holdfast.kv.internal.engine.command.LeaseTime;
import io.holdfast.kv.internal.engine.command.Outcome;
import io.holdfast.kv.internal.engine.log.AppliedState;
import io.holdfast.kv.internal.engine.log.CommandLog;
import io.holdfast.kv.internal.engine.log.Sender;
import io.holdfast.kv.internal.engine.state.StateMachine;
import io.holdfast.kv.internal.engine.table.BucketView;
import io.holdfast.kv.internal.engine.table.StoreView;
import io.holdfast.kv.internal.text.DurationText;
import io.holdfast.kv.time.Scheduler;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Implements the store API on a {@link CommandLog}: writes become commands, and reads use the read
 * barrier. Thread-safe.
 */
public final class LogBackedStore implements LocalStore {
  /** The default request timeout. */
  public static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(5);

  private final CommandLog log;
  private final CommandRules rules;
  private final StateMachine state;
  private final Scheduler scheduler;
  private final CallbackExecutor callbacks;
  private final Requests requests;
  private final Reads reads;
  private final WriteTurns turns;
  private final Capabilities capabilities;
  private final Runnable afterClose;
  private final StoreListener events;
  private final Set<WatchDispatcher> watches = ConcurrentHashMap.newKeySet();

  private final AtomicBoolean closed = new AtomicBoolean();
  private volatile Scheduler.Cancellation supervision = () -> {};

  /**
   * Creates a store with default settings.
   *
   * @param description the store's type and location, for messages
   * @param log the log, which is closed with the store
   * @param state the state machine that the log drives
   * @param scheduler runs callbacks and timeouts; the caller closes it after the store
   */
  public LogBackedStore(
      String description, CommandLog log, StateMachine state, Scheduler scheduler) {
    this(description, log, state, scheduler, DEFAULT_TIMEOUT, CommandRules.DEFAULT, null, () -> {});
  }

  /**
   * Creates a store with explicit settings.
   *
   * @param requestTimeout the maximum duration of a request
   * @param rules validates commands
   * @param meters the registry, or null to disable metrics
   * @param afterClose runs after the store has closed
   */
  public LogBackedStore(
      String description,
      CommandLog log,
      StateMachine state,
      Scheduler scheduler,
      Duration requestTimeout,
      CommandRules rules,
      @Nullable MeterRegistry meters,
      Runnable afterClose) {
    this.events = meters == null ? StoreListener.NONE : new StoreMeters(meters);
    this.log = log;
    this.rules = rules;
    this.state = state;
    this.scheduler = scheduler;
    this.callbacks = new CallbackExecutor(scheduler);
    this.requests = new Requests(scheduler, callbacks, requestTimeout);
    this.reads = new Reads(log, state, scheduler, requests, callbacks, events);
    this.turns = new WriteTurns(scheduler.clock(), requestTimeout);
    this.capabilities =
        new Capabilities(description, true, true, TtlPrecision.MILLIS, log.durability());
    this.afterClose = afterClose;
    events.opened(state.view(), watches);
  }

  /**
   * Starts a timer that finishes whatever an error, such as a full heap, has left undone. Call at
   * most once, before the store is shared.
   *
   * @return this store
   */
  public LogBackedStore supervised() {
    supervision = scheduler.repeat(Supervisor.PERIOD, this::recover);
    return this;
  }

  private void recover() {
    callbacks.resume();
    requests.recover();
    watches.forEach(WatchDispatcher::recover);
  }

  @Override
  public CompletionStage<Bucket> createBucketAsync(BucketConfig config) {
    return onCallbackThread(settled(config.name(), new Command.CreateBucket(config)));
  }

  @Override
  public CompletionStage<Bucket> updateBucketAsync(BucketConfig config) {
    return onCallbackThread(settled(config.name(), new Command.UpdateBucket(config)));
  }

  @Override
  public CompletionStage<Bucket> bucketAsync(String name) {
    Names.checkBucket(name);
    return onCallbackThread(Requests.map(reads.status(name), status -> handle(name)));
  }

  @Override
  public CompletionStage<Boolean> deleteBucketAsync(String name) {
    Names.checkBucket(name);
    return onCallbackThread(
        write(new Command.DeleteBucket(name), outcome -> OutcomeMapper.existed(name, outcome)));
  }

  @Override
  public CompletionStage<List<BucketStatus>> bucketsAsync() {
    return onCallbackThread(reads.statuses());
  }

  @Override
  public Capabilities capabilities() {
    return capabilities;
  }

  @Override
  public CompletableFuture<Outcome> submit(Command command) {
    return submit(command, Sender.LOCAL);
  }

  @Override
  public CompletableFuture<Outcome> submit(Command command, Sender sender) {
    long startNanos = events.begin();
    CompletableFuture<Outcome> answer = admitted(command, sender);
    events.wrote(command, startNanos, answer);
    return answer;
  }

  private CompletableFuture<Outcome> admitted(Command command, Sender sender) {
    try {
      return log.submit(command, rules.check(command), sender);
    } catch (HoldfastException refused) {
      return CompletableFuture.failedFuture(refused);
    }
  }

  @Override
  public CompletableFuture<Void> readBarrier() {
    long startNanos = events.begin();
    CompletableFuture<Void> barrier = log.readBarrier();
    events.read(RequestKind.FENCE, startNanos, barrier);
    return barrier;
  }

  @Override
  public Optional<HoldfastException> writeRefusal() {
    return log.writeRefusal();
  }

  @Override
  public boolean isIsolated() {
    return log.isIsolated();
  }

  @Override
  public boolean isIsolatedByFullDisk() {
    return log.isIsolatedByFullDisk();
  }

  @Override
  public boolean supportsFormat(int format) {
    return log.supportsFormat(format);
  }

  boolean hasPeers() {
    return log.hasPeers();
  }

  @Override
  public CompletableFuture<Void> readiness() {
    return writeRefusal()
        .map(CompletableFuture::<Void>failedFuture)
        .orElseGet(() -> requests.withTimeout(log.readBarrier(), this::barrierTimeout));
  }

  @Override
  public CompletableFuture<AppliedState.Captured> capture() {
    return requests
        .withTimeout(log.readBarrier(), this::barrierTimeout)
        .thenCompose(passed ->
            log.atOneRevision(() -> {
              state.requireSound();
              return state.capture();
            }));
  }

  @Override
  public StoreView view() {
    return state.view();
  }

  @Override
  public CompletableFuture<Listing<Entry>> liveEntries(
      String bucket, List<String> filters, BooleanSupplier abandoned) {
    return reads.entries(bucket, filters, abandoned);
  }

  @Override
  public CompletableFuture<Listing<Entry>> liveEntriesWhere(
      String bucket, Predicate<String> wanted, BooleanSupplier abandoned) {
    return reads.entries(bucket, wanted, abandoned);
  }

  @Override
  public CompletableFuture<Listing<RangeResult>> ranges(String bucket, List<KeyRange> ranges) {
    return reads.ranges(bucket, ranges);
  }

  @Override
  public CompletableFuture<Listing<Entry>> keptEntries(String bucket, List<String> keys) {
    return reads.history(bucket, keys);
  }

  @Override
  public LeaseTime leaseNow() {
    return log.leaseNow();
  }

  @Override
  public void close() {
    if (!closed.compareAndSet(false, true)) {
      return;
    }
    supervision.cancel();
    reads.close();
    watches.forEach(watch -> watch.end(closedFailure()));
    log.close();
    events.closed();
    afterClose.run();
  }

  @Override
  public String toString() {
    return capabilities.description();
  }

  /**
   * Submits a command and converts its outcome. A timeout is indeterminate. Invalid commands throw
   * immediately.
   */
  <T> CompletableFuture<T> write(Command command, Function<Outcome, T> translation) {
    long startNanos = events.begin();
    CompletableFuture<T> answer =
        requests.withTimeout(
            Requests.map(log.submit(command, rules.check(command)), translation),
            () ->
                new IndeterminateException(
                    "the write timed out after "
                        + DurationText.display(requests.timeout())
                        + " and may still take effect: read the key before retrying"));
    events.wrote(command, startNanos, answer);
    return answer;
  }

  /** Returns a future that completes on a callback thread and is safe to expose to users. */
  <T> CompletableFuture<T> onCallbackThread(CompletableFuture<T> answer) {
    return requests.onCallbacks(answer);
  }

  CompletionStage<Long> compact(BucketHandle bucket, Duration olderThan, LongConsumer progress) {
    return new Compaction(bucket, bucket, callbacks, progress)
        .start(olderThan, scheduler.clock().wallTime());
  }

  Watch watch(String bucket, WatchOptions options, WatchListener listener) {
    CompletableFuture<Void> barrier = log.readBarrier();
    var watch =
        new WatchDispatcher(
            bucket,
            pinStart(bucket, options),
            listener,
            view(),
            scheduler.clock(),
            callbacks,
            events,
            watches::remove);
    watches.add(watch);
    if (closed.get()) {
      watch.end(closedFailure());
      return watch;
    }
    CompletionStage<Boolean> passing =
        requests.withTimeout(Requests.map(barrier, passed -> true), this::barrierTimeout);
    passing.whenComplete((passed, failure) -> {
      if (failure == null) {
        watch.start();
      } else {
        watch.end(
            new UnavailableException(
                "could not start a watch on bucket '" + bucket + "'", failure));
      }
    });
    return watch;
  }

  /**
   * Pins the start of an updates-only watch at call time. A lagging replica may then deliver
   * slightly older entries, but cannot miss newer ones.
   */
  private WatchOptions pinStart(String bucket, WatchOptions options) {
    BucketView now = view().bucket(bucket);
    return now != null && options.start() instanceof Start.Updates
        ? options.from(Start.from(now.lastRevision() + 1))
        : options;
  }

  private CompletableFuture<Bucket> settled(String name, Command command) {
    return write(
        command,
        outcome -> {
          OutcomeMapper.incarnation(name, outcome);
          return handle(name);
        });
  }

  private Bucket handle(String name) {
    return new BucketHandle(name, this, reads, turns);
  }

  private UnavailableException barrierTimeout() {
    return new UnavailableException(
        "the read barrier timed out after "
            + DurationText.display(requests.timeout())
            + ": there may be no leader");
  }

  private static StoreClosedException closedFailure() {
    return new StoreClosedException("the store is closed: open a new one");
  }
}
