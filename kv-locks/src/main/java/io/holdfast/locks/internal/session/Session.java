package io.holdfast.locks.internal.session;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.Capabilities;
import io.holdfast.kv.IndeterminateException;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.OverloadedException;
import io.holdfast.kv.StoreClosedException;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.WatchOptions;
import io.holdfast.kv.internal.Durations;
import io.holdfast.kv.internal.FairLimiter;
import io.holdfast.kv.internal.ReopeningWatch;
import io.holdfast.kv.internal.Retry;
import io.holdfast.kv.internal.Supervisor;
import io.holdfast.kv.internal.logging.Log;
import io.holdfast.kv.internal.logging.LogLimit;
import io.holdfast.kv.internal.logging.Printable;
import io.holdfast.kv.internal.text.DurationText;
import io.holdfast.kv.internal.thread.CallerRunsExecutor;
import io.holdfast.kv.internal.thread.Mailbox;
import io.holdfast.kv.internal.time.Backoff;
import io.holdfast.kv.internal.time.SkippingClock;
import io.holdfast.kv.time.Clock;
import io.holdfast.kv.time.Scheduler;
import io.holdfast.locks.LocksOptions;
import io.holdfast.locks.LossReason;
import io.holdfast.locks.internal.flow.LocalQueues;
import io.holdfast.locks.internal.flow.RecentContention;
import io.holdfast.locks.internal.flow.RequestWindows;
import io.holdfast.locks.internal.metrics.FailSafeListener;
import io.holdfast.locks.internal.metrics.LockListener;
import io.holdfast.locks.internal.metrics.LockMeters;
import io.holdfast.locks.internal.protocol.LeaseRecord;
import io.holdfast.locks.internal.protocol.LeasedKey;
import io.holdfast.locks.internal.protocol.LockKeys;
import io.holdfast.locks.internal.protocol.RequesterId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What all operations of one lock client share: the mailbox, the leases, and the way to the bucket.
 *
 * <p>The <em>mailbox</em> is a serial executor whose tasks must not block. Requests, leases and
 * queue state are confined to it, and so need no locks. There are three ways into it: {@link #post}
 * uses another thread, {@link #run} the calling thread if it can, and {@link #after} a timer. Each
 * has an <em>urgent</em> form that passes any backlog, so that load cannot delay a renewal or a
 * release. The application's code may block, and therefore runs {@linkplain #runOutside outside}.
 *
 * <p>Code in the mailbox reaches the store through {@link #request}. Other threads start an
 * operation with {@link #call}, {@link #update} or {@link #callOnce}.
 *
 * <p>After an {@link Error} in any task, a ticket or lock may be left in the store with nobody to
 * remove it. The session then ends its leases, fails its calls and starts afresh ({@link
 * #recover}).
 *
 * <p>The public fields are the collaborators that every kind of lock needs, so that each receives
 * only the session. The methods come in this order: recovery, the store's capabilities, tasks and
 * timers, leases and closing, requests and calls, and the causes of failures.
 */
public final class Session implements Supervisor.Client {
  /** An effectively infinite duration that still fits in a {@code long} of nanoseconds. */
  public static final Duration NEVER = Duration.ofDays(36_500);

  /** The name by which users configure the messages about the client as a whole. */
  public static final String LOGGER = "io.holdfast.locks.Locks";

  private static final Log log = Log.of(LOGGER);

  public final LocksOptions options;
  public final Scheduler scheduler;
  public final Clock clock;

  /** The clock of lease deadlines and renewals. */
  final Clock leaseClock;

  public final CallerContext context;

  /** The safety margin of a lease with the configured TTL; see {@link #margin(Duration)}. */
  public final Duration margin;

  // Where the client reports to: its meters, the application's listeners and the log.
  public final LockListener events;
  public final LeaseStatusReporter reports;
  public final ForeignEntries foreign = new ForeignEntries(this);

  /** A backlog makes thousands of leases late at once. */
  final LogLimit lateWarnings;

  // The unfinished calls and their futures, which must fail if the client closes.
  public final CallRegistry calls = new CallRegistry();
  public final PendingFutures futures = new PendingFutures();

  // What recent replies have shown about locks, which saves requests.
  public final BusyLocks recentlyBusy = new BusyLocks();
  public final RecentContention contention = new RecentContention();

  // Not final: recover replaces them, because an error may have leaked their permits and turns.
  public volatile LocalQueues latchWaiters = new LocalQueues();
  public volatile RequestWindows windows;
  public volatile TicketRemovals removals = new TicketRemovals(this);
  public volatile Cleanups cleanups = new Cleanups();

  /** Whether a lease with holds is left to expire after an error, instead of being deleted. */
  public volatile boolean keepsLeasesOnError;

  final Map<String, PlainQueue> plainQueues = new LinkedHashMap<>();
  final RenewalWindow renewals;
  final KeepAlives keepAlives;

  private final KeyValueStore store;
  private final Supervisor supervisor;
  private final Mailbox mailbox;
  private final Executor outside;
  private final SessionRequests requests;
  private volatile Consumer<LossReason> onRecovery = reason -> {};

  /** The lease that owns the client's locks and tickets, or null until one is needed again. */
  private @Nullable SessionLease sharedLease;

  /** All leases that have not been removed from the store yet, including the shared one. */
  private final Set<SessionLease> leases = new LinkedHashSet<>();

  /** Timers to cancel on close. */
  private final Set<Scheduler.Cancellation> untilClosed = new HashSet<>();

  private boolean closed;

  public Session(KeyValueStore store, LocksOptions options) {
    this.store = store;
    this.options = options;
    this.windows = new RequestWindows(options, this::failed);
    this.supervisor =
        new Supervisor("the client of bucket '" + options.bucket() + "'", options.scheduler());
    this.scheduler = supervisor.scheduler();
    this.clock = scheduler.clock();
    this.leaseClock = SkippingClock.forLeases(clock);
    // Not Optional.map: its lambda would load Micrometer, which may be absent.
    this.events =
        options.meters().isEmpty()
            ? LockListener.NONE
            : new FailSafeListener(new LockMeters(options.meters().get()));
    this.context = CallerContext.of(options);
    this.margin = margin(options.leaseTtl());
    this.mailbox = supervisor.mailbox();
    this.outside = new CallerRunsExecutor(scheduler);
    this.renewals = new RenewalWindow(leaseClock);
    this.keepAlives = new KeepAlives(this);
    this.lateWarnings = LogLimit.oncePerSecond(clock::nanos);
    this.requests =
        new SessionRequests(
            supervisor, () -> LockBucket.open(store, options).thenApply(Bucket::direct));
    this.reports = new LeaseStatusReporter(scheduler);
  }

  /**
   * Starts the supervision, which lasts until {@link #close}.
   *
   * @param restart restarts the owner's work after an error, and receives why the leases have ended
   */
  public void supervise(Consumer<LossReason> restart) {
    onRecovery = restart;
    supervisor.start(this);
  }

  /** Reports an error that has interrupted this client's work outside the mailbox. Thread-safe. */
  public void failed(Error error) {
    supervisor.failed(error);
  }

  @Override
  public void recover(Error cause) {
    var reason = new LossReason.Forced("its own client after " + Printable.text(cause));
    var ending = List.copyOf(leases);
    Runnable abandonRequests = requests.reset();
    // First, so that no hold counts as held while the rest is rebuilt.
    ending.forEach(each -> each.beginAbort(reason));
    sharedLease = null;
    latchWaiters = new LocalQueues();
    windows = new RequestWindows(options, this::failed);
    removals = new TicketRemovals(this);
    cleanups = new Cleanups();
    onRecovery.accept(reason);
    var error =
        new IndeterminateException(
            "the client was restarted after " + Printable.text(cause) + "; try again");
    ending.forEach(each -> each.finishAbort(error));
    List.copyOf(plainQueues.values()).forEach(PlainQueue::close);
    abandonRequests.run();
    futures.failAll(error, this::runOutside);
  }

  @Override
  public void check() {
    leases.forEach(SessionLease::check);
    requests.check();
  }

  /**
   * Returns whether the store lacks owned keys or transactions, as plain NATS does. Each lock is
   * then its own lease.
   */
  public boolean isPlain() {
    // Not cached: a store that connects in the background learns its capabilities later.
    return LockBucket.isPlain(store.capabilities());
  }

  /** Returns whether the store writes markers for expired keys, as NATS does from 2.11. */
  public boolean marksExpiry() {
    return store.capabilities().perKeyTtl() != Capabilities.TtlPrecision.NONE;
  }

  /** Rejects a feature, named in the plural, if the store is {@link #isPlain}. */
  public void requireTransactions(String description) {
    store.capabilities().requireOwnedKeysAndTransactions(description);
  }

  /** Runs a task in the mailbox, on another thread. */
  public void post(Runnable task) {
    mailbox.execute(task);
  }

  /**
   * Runs a task in the mailbox, on the calling thread if the mailbox is idle. An interrupted thread
   * only posts it, because sending may need an interruptible lock.
   */
  public void run(Runnable task) {
    if (Thread.currentThread().isInterrupted()) {
      mailbox.execute(task);
    } else {
      mailbox.run(task);
    }
  }

  /**
   * Like {@link #post}, ahead of any backlog. Only for tasks whose delay could lose or prolong a
   * hold.
   */
  public void postUrgent(Runnable task) {
    mailbox.executeUrgent(task);
  }

  /** Like {@link #run}, ahead of any backlog. */
  public void runUrgent(Runnable task) {
    if (Thread.currentThread().isInterrupted()) {
      mailbox.executeUrgent(task);
    } else {
      mailbox.runUrgent(task);
    }
  }

  /**
   * Runs a task outside the mailbox. Falls back to the calling thread after the scheduler has
   * closed, because a caller may be waiting.
   */
  public void runOutside(Runnable task) {
    outside.execute(task);
  }

  /** Runs a task in the mailbox after a delay. */
  public Scheduler.Cancellation after(Duration delay, Runnable task) {
    return scheduler.schedule(clamp(delay), () -> mailbox.run(task));
  }

  /** Like {@link #after}, ahead of any backlog. */
  public Scheduler.Cancellation afterUrgent(Duration delay, Runnable task) {
    return scheduler.schedule(clamp(delay), () -> mailbox.runUrgent(task));
  }

  /**
   * Like {@link #afterUrgent}, for a task that {@link #check} repeats if it fails. A brief shortage
   * of memory then costs no lease.
   */
  Scheduler.Cancellation afterRepeatable(Duration delay, Runnable task) {
    Runnable attempt =
        () -> {
          try {
            task.run();
          } catch (Error e) {
            // The next check finds the task overdue.
          }
        };
    return options.scheduler().schedule(clamp(delay), () -> mailbox.runUrgent(attempt));
  }

  /** Schedules a task that is cancelled on close. Must be called in the mailbox. */
  public void afterUnlessClosed(Duration delay, Runnable task) {
    if (closed) {
      return;
    }
    var timer = new Scheduler.Cancellation[1];
    timer[0] =
        after(
            delay,
            () -> {
              untilClosed.remove(timer[0]);
              task.run();
            });
    untilClosed.add(timer[0]);
  }

  /** Limits a duration to {@link #NEVER} to avoid overflow. */
  public static Duration clamp(Duration time) {
    return Durations.min(time, NEVER);
  }

  /** Returns how much earlier a lease with this TTL ends locally than in the store. */
  Duration margin(Duration ttl) {
    return Duration.ofNanos((long) (ttl.toNanos() * options.safetyMargin()));
  }

  public Backoff backoff() {
    return backoff(options.leaseTtl());
  }

  /** Returns a backoff that is short enough for a lease with the given TTL. */
  Backoff backoff(Duration leaseTtl) {
    Duration ttl = Durations.min(leaseTtl, options.leaseTtl());
    // Every attempt comes here, and Duration.dividedBy computes with BigDecimal.
    long nanos = ttl.toNanos();
    return new Backoff(
        Duration.ofNanos(nanos / 100), Duration.ofNanos(nanos / 5), options.random());
  }

  /** Returns a random 128-bit ID. */
  public String newId() {
    return newId(RequesterId.UNKNOWN);
  }

  /** Returns a new attempt ID for a requester. */
  public String newId(RequesterId requester) {
    return requester.newId(options.random());
  }

  /**
   * Returns the shared lease. The first call, and the first after it has ended, creates a new one.
   */
  public SessionLease lease() {
    if (sharedLease == null) {
      sharedLease = createLease(LeaseRecord.ofSession(LockKeys.lease(newId()), options));
    }
    return sharedLease;
  }

  /** Starts creating a further lease, as for a group member or a lock on plain NATS. */
  public SessionLease createLease(LeasedKey key) {
    var begun = new SessionLease(this, key);
    leases.add(begun);
    var _ = begun.removed().thenAccept(alive -> leases.remove(begun));
    begun.create();
    return begun;
  }

  /** Starts reporting the status of a new lease if it is the shared one. */
  void onLeaseCreated(SessionLease begun) {
    if (sharedLease == begun) {
      reports.follow(begun);
    }
  }

  void onLeaseEnded(SessionLease ended) {
    if (sharedLease == ended) {
      sharedLease = null;
    }
  }

  /** Closes all leases, and completes when they are deleted or left to expire. */
  public CompletableFuture<Void> close() {
    closed = true;
    supervisor.close();
    untilClosed.forEach(Scheduler.Cancellation::cancel);
    untilClosed.clear();
    List.copyOf(plainQueues.values()).forEach(PlainQueue::close);
    var ending = new ArrayList<CompletableFuture<?>>();
    for (var each : List.copyOf(leases)) {
      boolean lost = each.isLost();
      var gone = each.close();
      // A lost lease will expire, so do not wait for a store that may be down.
      if (!lost) {
        ending.add(gone);
      }
    }
    return CompletableFuture.allOf(ending.toArray(CompletableFuture<?>[]::new));
  }

  /** Completes when the cleanups have ended, or the lease's expiry has made them needless. */
  public CompletableFuture<Void> finishCleanups() {
    var finished = cleanups.finish();
    var expiry = after(options.leaseTtl(), () -> finished.complete(null));
    return finished.thenRun(expiry::cancel);
  }

  /** Completes {@code leasesEnded} after the delay, if the store has not answered by then. */
  public void giveUpAfter(Duration delay, CompletableFuture<Void> leasesEnded) {
    var timer =
        after(
            delay,
            () -> {
              if (!leasesEnded.isDone()) {
                log.warn("Timed out deleting the lease; it will expire after its TTL");
                leasesEnded.complete(null);
              }
            });
    var _ = leasesEnded.thenRun(timer::cancel);
  }

  /** Sends a request and handles the reply in the mailbox. */
  public <T> void request(
      Function<Bucket, CompletionStage<T>> request,
      Consumer<T> onValue,
      Consumer<Throwable> onError) {
    requests.send(this::run, request, onValue, onError);
  }

  /** Sends a request and handles the reply in the mailbox, ahead of any backlog. */
  public <T> void requestUrgent(
      Function<Bucket, CompletionStage<T>> request,
      Consumer<T> onValue,
      Consumer<Throwable> onError) {
    requests.send(this::runUrgent, request, onValue, onError);
  }

  /** Sends a request, and releases {@code permit} when it has ended. */
  public <T> void request(
      FairLimiter.Permit permit,
      Function<Bucket, CompletionStage<T>> request,
      Consumer<T> onValue,
      Consumer<Throwable> onError) {
    request(
        request,
        value -> {
          permit.release();
          onValue.accept(value);
        },
        error -> {
          permit.release();
          onError.accept(error);
        });
  }

  /**
   * Starts a call from any thread. The call counts against the client's limit, fails if the client
   * closes first, and completes outside the mailbox, in the caller's context.
   *
   * @param operation what the call does, such as "resize semaphore 'a'"
   * @param work runs in the mailbox, and completes the future that it receives
   */
  public <T extends @Nullable Object> CompletableFuture<T> call(
      String operation, Consumer<CompletableFuture<T>> work) {
    return call(operation, futures.<T>create(), work);
  }

  private <T extends @Nullable Object> CompletableFuture<T> call(
      String operation, CompletableFuture<T> done, Consumer<CompletableFuture<T>> work) {
    if (done.isDone()) {
      // The client is closed.
      return done;
    }
    if (!calls.tryReserve()) {
      done.completeExceptionally(CallRegistry.refusal(operation));
      return done;
    }
    // The caller has a future of its own, so that only the end of the work ends the reservation.
    var result = futures.track(new CompletableFuture<T>());
    var _ =
        done.whenComplete((value, error) -> {
          calls.unreserve();
          runOutside(
              error == null
                  ? () -> result.complete(value)
                  : () -> result.completeExceptionally(error));
        });
    post(() -> work.accept(done));
    return context.around(result);
  }

  /** Starts a {@link #call} that runs an {@link Update}. */
  public <S, T extends @Nullable Object> CompletableFuture<T> update(
      String operation, Function<Bucket, CompletionStage<S>> read, Update.Decision<S, T> decision) {
    return call(operation, done -> new Update<>(this, operation, read, decision, done).start());
  }

  /**
   * Starts a {@link #call} that sends one request, and converts its reply with {@code view}. It
   * needs no timer, so unlike other calls it may still be started after the client has closed.
   */
  public <A, T> CompletableFuture<T> callOnce(
      Function<Bucket, CompletionStage<A>> request, Function<A, T> view) {
    return call(
        "send a request",
        futures.track(new CompletableFuture<T>()),
        done ->
            request(
                request,
                // A large listing takes long to decode.
                reply -> runOutside(() -> complete(done, () -> view.apply(reply))),
                done::completeExceptionally));
  }

  private static <T> void complete(CompletableFuture<T> result, Supplier<T> value) {
    try {
      result.complete(value.get());
    } catch (RuntimeException unreadable) {
      result.completeExceptionally(unreadable);
    }
  }

  /**
   * Creates a watch that lasts until it is stopped.
   *
   * @param problem starts the warning about a failure
   */
  public ReopeningWatch watch(String problem, WatchOptions keys, ReopeningWatch.Listener listener) {
    return new ReopeningWatch(supervisor, this::bucket, keys, retry(problem), listener);
  }

  /** Creates a retry policy whose warnings start with {@code problem}. */
  public Retry retry(String problem) {
    return new Retry(problem, clock, this::backoff);
  }

  /** Returns the bucket if a request has opened it, or null. */
  @Nullable Bucket openBucket() {
    return requests.openBucket();
  }

  /** Returns whether renewals wait because too many are unanswered. */
  boolean hasRenewalBacklog() {
    return renewals.isFull() || keepAlives.isFull();
  }

  private CompletionStage<Bucket> bucket() {
    var opened = new CompletableFuture<Bucket>();
    Bucket known = requests.openBucket();
    if (known == null) {
      request(CompletableFuture::completedStage, opened::complete, opened::completeExceptionally);
    } else {
      opened.complete(known);
    }
    return opened;
  }

  /**
   * Explains the timeout of a call that has had a reply. Returns {@code lastError} if there is one,
   * or an error if the store has stopped responding, or null if the call was merely kept waiting.
   */
  public @Nullable Throwable timeoutCause(@Nullable Throwable lastError) {
    return lastError == null ? requests.reachability.overdueError() : lastError;
  }

  /** Explains the timeout of a call that the store has not answered at all in {@code waited}. */
  public Throwable unansweredCause(@Nullable Throwable lastError, Duration waited) {
    Throwable known = timeoutCause(lastError);
    return known != null
        ? known
        : new UnavailableException(
            "the store did not answer within "
                + DurationText.display(waited)
                + "; it is slow or overloaded, retry later");
  }

  /**
   * Returns why the store cannot be used now, if so; see {@link
   * io.holdfast.locks.Locks#storeFailure}. Thread-safe.
   */
  public Optional<Throwable> storeFailure() {
    Error failure = supervisor.failure();
    return failure == null
        ? requests.reachability.reason()
        : Optional.of(
            new UnavailableException(
                "the client is restarting after " + Printable.text(failure), failure));
  }

  /** Returns whether a retry may succeed or reveal the outcome. */
  public static boolean isRetryable(Throwable error) {
    return error instanceof IndeterminateException
        || (error instanceof UnavailableException && !(error instanceof StoreClosedException))
        || error instanceof OverloadedException;
  }
}
