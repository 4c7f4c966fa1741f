package io.holdfast.locks;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.Capabilities;
import io.holdfast.kv.IndeterminateException;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.NotFoundException;
import io.holdfast.kv.OverloadedException;
import io.holdfast.kv.StoreClosedException;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.internal.FairLimiter;
import io.holdfast.kv.time.Backoff;
import io.holdfast.kv.time.Clock;
import io.holdfast.kv.time.Mailbox;
import io.holdfast.kv.time.Scheduler;
import io.holdfast.locks.internal.LocalQueues;
import io.holdfast.locks.internal.RecentContention;
import io.holdfast.locks.internal.RequestWindows;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * What all attempts and holds of one lock client share: its mailbox, the bucket and the lease.
 * Requests, the leases, {@link #busy} and {@link #foreign} are confined to the mailbox, where
 * nothing blocks; any thread may use the rest.
 */
final class Session {
  /** As good as never: beyond every process's life, and still a number of nanoseconds. */
  static final Duration NEVER = Duration.ofDays(36_500);

  /** How long a call waits for the store's first answer, even if its own timeout is shorter. */
  static final Duration FIRST_ANSWER = Duration.ofSeconds(3);

  final LocksOptions options;
  final Scheduler scheduler;
  final Clock clock;
  final LockListener events;
  final BusyLocks busy = new BusyLocks();
  final ForeignEntries foreign = new ForeignEntries(this);
  final LeaseReports reports;
  final Promises promises = new Promises();
  final RecentContention contention = new RecentContention();
  final LocalQueues latchWaiters = new LocalQueues();
  final RequestWindows windows = new RequestWindows();

  private final KeyValueStore store;
  private final Capabilities capabilities;
  private final Mailbox mailbox;
  private @Nullable CompletionStage<Bucket> bucket;
  private @Nullable Lease lease;

  /** All that were begun, until they are gone from the store. */
  private final Set<Lease> leases = new LinkedHashSet<>();

  /** Timers that end with the client. */
  private final Set<Scheduler.Cancellation> untilClosed = new HashSet<>();

  private boolean closed;

  private final Silence silence;

  Session(KeyValueStore store, LocksOptions options) {
    this.store = store;
    this.capabilities = store.capabilities();
    this.options = options;
    this.scheduler = options.scheduler();
    this.clock = scheduler.clock();
    this.events = options.listener();
    this.mailbox = new Mailbox(scheduler);
    this.reports = new LeaseReports(scheduler);
    this.silence = new Silence(clock);
  }

  /**
   * Whether the store knows neither keys that a lease owns nor writes of several keys, as a plain
   * NATS server: then each lock is its own lease.
   */
  boolean plain() {
    return !capabilities.ownedKeys() || !capabilities.transactions();
  }

  /** Refuses {@code what}, in the plural, where the store is {@link #plain}. */
  void refuseWherePlain(String what) {
    capabilities.requireOwnedKeysAndTransactions(what);
  }

  /** Runs {@code task} in the mailbox, on another thread than the caller's. */
  void post(Runnable task) {
    mailbox.execute(task);
  }

  /**
   * Runs {@code task} in the mailbox, on the calling thread where nothing else runs there: for a
   * thread that brings news, or has nothing to do but wait for what comes of it. A thread that was
   * interrupted hands over, since sending may need a lock that it would not get.
   */
  void run(Runnable task) {
    if (Thread.currentThread().isInterrupted()) {
      mailbox.execute(task);
    } else {
      mailbox.run(task);
    }
  }

  /**
   * Runs {@code task} beside the mailbox, on another thread than the caller's; on the caller's once
   * the scheduler is closed, since somebody may be waiting for it.
   */
  void beside(Runnable task) {
    try {
      scheduler.execute(task);
    } catch (RejectedExecutionException schedulerClosed) {
      task.run();
    }
  }

  /** Runs {@code task} in the mailbox, {@code delay} from now, {@link #NEVER} at the latest. */
  Scheduler.Cancellation after(Duration delay, Runnable task) {
    return scheduler.schedule(untilNever(delay), () -> mailbox.run(task));
  }

  /** The same for what is of no use once the client is closed. In the mailbox. */
  void afterUnlessClosed(Duration delay, Runnable task) {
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

  /** {@code time}, which callers may give as long as a duration gets, cut to {@link #NEVER}. */
  static Duration untilNever(Duration time) {
    return time.compareTo(NEVER) < 0 ? time : NEVER;
  }

  Backoff backoff() {
    Duration ttl = options.leaseTtl();
    return new Backoff(ttl.dividedBy(100), ttl.dividedBy(5), options.random());
  }

  /** A fresh id of 128 random bits. */
  String newId() {
    return newId(Asker.UNKNOWN);
  }

  /** A fresh id for an attempt of {@code asker}. */
  String newId(Asker asker) {
    return asker.newId(options.random());
  }

  /** The present lease, a new one if the last was lost. */
  Lease lease() {
    if (lease == null) {
      var record = new LeaseRecord(LockKeys.lease(newId()), options.owner(), options.leaseTtl());
      lease = begin(record);
    }
    return lease;
  }

  /** A lease of its own for {@code key}. */
  Lease lease(PlainRecord key) {
    return begin(key);
  }

  private Lease begin(LeasedKey key) {
    var begun = new Lease(this, key);
    leases.add(begun);
    var unused = begun.gone().thenAccept(alive -> leases.remove(begun));
    begun.create();
    return begun;
  }

  /** What is held from now on is held by {@code begun}, unless that keeps a single key. */
  void ready(Lease begun) {
    if (lease == begun) {
      reports.follow(begun);
    }
  }

  void forget(Lease ended) {
    if (lease == ended) {
      lease = null;
    }
  }

  /** Completes when every lease has ended in the store, as far as can be told. */
  CompletableFuture<Void> close() {
    closed = true;
    untilClosed.forEach(Scheduler.Cancellation::cancel);
    untilClosed.clear();
    var ending = new ArrayList<CompletableFuture<?>>();
    for (var each : List.copyOf(leases)) {
      boolean lost = each.isLost();
      var gone = each.close();
      // What is lost goes by itself in time: nobody waits for a store that may be away.
      if (!lost) {
        ending.add(gone);
      }
    }
    return CompletableFuture.allOf(ending.toArray(CompletableFuture<?>[]::new));
  }

  /** Sends a request to the bucket; the answer comes back through the mailbox. */
  <T> void ask(
      Function<Bucket, CompletionStage<T>> request,
      Consumer<T> onValue,
      Consumer<Throwable> onError) {
    silence.asked();
    CompletionStage<T> answer;
    try {
      var open = openBucket().toCompletableFuture();
      answer =
          open.isDone() && !open.isCompletedExceptionally()
              ? request.apply(open.join())
              : open.thenCompose(request);
    } catch (RuntimeException refused) {
      answer = CompletableFuture.failedStage(refused);
    }
    var unused =
        answer.whenComplete(
            (value, error) ->
                run(
                    () -> {
                      if (error == null) {
                        silence.answered();
                        onValue.accept(value);
                      } else {
                        onError.accept(noticed(error));
                      }
                    }));
  }

  /** Sends a request, and releases {@code permit} when it has ended. */
  <T> void ask(
      FairLimiter.Permit permit,
      Function<Bucket, CompletionStage<T>> request,
      Consumer<T> onValue,
      Consumer<Throwable> onError) {
    ask(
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

  private Throwable noticed(Throwable error) {
    Throwable cause = Waiting.causeOf(error);
    if (isPassing(cause) || cause instanceof StoreClosedException) {
      silence.unanswered(cause);
    } else {
      silence.answered();
    }
    if (cause instanceof NotFoundException || bucketFailed()) {
      bucket = null;
    }
    return cause;
  }

  /**
   * Why it is not known how things stand: {@code lastError}, or that the store has not answered for
   * long; null where it has.
   */
  @Nullable Throwable trouble(@Nullable Throwable lastError) {
    return lastError == null ? silence.trouble() : lastError;
  }

  /** Like {@link #trouble}, for a call that the store has not answered at all in {@code waited}. */
  Throwable unanswered(@Nullable Throwable lastError, Duration waited) {
    Throwable known = trouble(lastError);
    return known != null
        ? known
        : new UnavailableException(
            "the store did not answer within "
                + waited.toMillis()
                + " ms; it is slow or overloaded, retry later");
  }

  /** See {@link Locks#silence}. Thread-safe. */
  Optional<Throwable> silence() {
    return silence.reason();
  }

  private boolean bucketFailed() {
    return bucket != null && bucket.toCompletableFuture().isCompletedExceptionally();
  }

  private CompletionStage<Bucket> openBucket() {
    if (bucket == null) {
      bucket = LockBucket.open(store, options, plain()).thenApply(Bucket::direct);
    }
    return bucket;
  }

  /** Whether trying again may help, or tell what happened. */
  static boolean isPassing(Throwable error) {
    return error instanceof IndeterminateException
        || (error instanceof UnavailableException && !(error instanceof StoreClosedException))
        || error instanceof OverloadedException;
  }
}
