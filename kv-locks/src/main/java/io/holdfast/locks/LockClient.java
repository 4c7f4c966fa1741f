package io.holdfast.locks;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.OverloadedException;
import io.holdfast.kv.time.DurationText;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates the lock recipes of one client and manages its shutdown. Mutable state is confined to the session's mailbox.
 */
final class LockClient implements Locks {
  private static final Logger log = LoggerFactory.getLogger(LockClient.class);

  private final Session session;
  private final ThreadHolds threadHolds = new ThreadHolds();
  private final ReadWriteHolds readWriteHolds = new ReadWriteHolds();
  private final Runnable afterClose;

  /**
 * Completed with the holds that remained when closing began.
 */
  private final CompletableFuture<DrainReport> closed = new CompletableFuture<>();

  private final AtomicReference<@Nullable ShutdownDrain> onShutdown = new AtomicReference<>();
  private final Set<PendingCall> calls = new LinkedHashSet<>();
  private final Set<HeldLock> holds = new LinkedHashSet<>();
  private final Set<HolderWatch> observations = new LinkedHashSet<>();
  private boolean draining;
  private boolean closing;

  /**
 * Creates a client.
 * @param afterClose releases resources that the client owns
 */
  LockClient(KeyValueStore store, LocksOptions options, Runnable afterClose) {
    this.session = new Session(store, options);
    this.afterClose = afterClose;
    if (session.plain()) {
      log.info(
          "Locks on '{}': mutexes only, in no certain order, each renewed by itself; see"
              + " docs/locks.md",
          store.capabilities().description());
    }
  }

  Session session() {
    return session;
  }

  ThreadHolds threadHolds() {
    return threadHolds;
  }

  ReadWriteHolds readWriteHolds() {
    return readWriteHolds;
  }

  @Override
  public Mutex mutex(String name) {
    return new QueuedMutex(this, LockKeys.of(name), Bytes.EMPTY, HoldTimes.ANY);
  }

  @Override
  public MultiLock multiLock(String... names) {
    session.refuseWherePlain("multi-locks");
    return new OrderedMultiLock(this, names);
  }

  @Override
  public ReadWriteLock readWriteLock(String name) {
    session.refuseWherePlain("read-write locks");
    return QueuedReadWriteLock.fair(this, SharedKeys.readWriteLock(name));
  }

  @Override
  public Semaphore semaphore(String name, int permits) {
    session.refuseWherePlain("semaphores");
    return QueuedSemaphore.of(this, SharedKeys.semaphore(name), permits);
  }

  /** False when nothing may begin any more. */
  boolean register(PendingCall begun) {
    return !draining && !closing && calls.add(begun);
  }

  /** Returns the error for a call to {@code what} that exceeds the limit, or null. */
  @Nullable OverloadedException overload(String what) {
    return calls.size() <= MAX_PENDING_CALLS
        ? null
        : new OverloadedException(
            "cannot wait for "
                + what
                + ": this client already has "
                + MAX_PENDING_CALLS
                + " waiting calls; retry later or limit concurrency",
            MAX_PENDING_CALLS);
  }

  void unregister(PendingCall ended) {
    calls.remove(ended);
  }

  void register(HeldLock held) {
    holds.add(held);
    readWriteHolds.add(held);
  }

  void unregister(HeldLock ended) {
    readWriteHolds.remove(ended);
    if (holds.remove(ended) && holds.isEmpty() && draining) {
      session.post(this::end);
    }
  }

  /** Whoever worked under it has a margin to stop in, before others may have the lock. */
  void unregisterLost(HeldLock lost) {
    readWriteHolds.remove(lost);
    if (holds.remove(lost) && holds.isEmpty() && draining) {
      session.after(session.options.margin(), this::end);
    }
  }

  /** False when nothing may be observed any more; what is known already may begin again. */
  boolean register(HolderWatch begun) {
    if (!closing) {
      observations.add(begun);
    }
    return !closing;
  }

  void unregister(HolderWatch ended) {
    observations.remove(ended);
  }

  @Override
  public Latch latch(String name, int count) {
    session.refuseWherePlain("latches");
    return new CountedLatch(this, NamedLatch.of(name, count));
  }

  @Override
  public CyclicBarrier cyclicBarrier(String name, int parties) {
    session.refuseWherePlain("barriers");
    return new LeasedBarrier(this, NamedBarrier.of(name, parties));
  }

  @Override
  public CompletableFuture<LockStatus> statusAsync(String name) {
    var keys = LockKeys.of(name);
    return askAsync(
        bucket -> bucket.entriesAsync(keys.lock(), keys.tickets()),
        found -> new LockListing(found).status(keys));
  }

  @Override
  public CompletableFuture<Optional<LockStatus.Holder>> holderAsync(String name) {
    var keys = LockKeys.of(name);
    return askAsync(bucket -> bucket.getAsync(keys.lock()), lock -> lock.map(LockRecord::holder));
  }

  @Override
  public CompletableFuture<WaitChain> whyAsync(String name) {
    var keys = LockKeys.of(name);
    return askAsync(
        bucket -> bucket.entriesAsync(LockKeys.ALL), found -> new LockListing(found).chain(keys));
  }

  /** One request, whose answer a caller gets as {@code view} shows it. */
  <A, T> CompletableFuture<T> askAsync(
      Function<Bucket, CompletionStage<A>> request, Function<A, T> view) {
    var told = new CompletableFuture<T>();
    session.post(
        () ->
            session.ask(
                request,
                found -> answer(() -> tell(told, () -> view.apply(found))),
                error -> answer(() -> told.completeExceptionally(error))));
    return session.options.context().around(told);
  }

  private static <T> void tell(CompletableFuture<T> caller, Supplier<T> value) {
    try {
      caller.complete(value.get());
    } catch (RuntimeException unreadable) {
      caller.completeExceptionally(unreadable);
    }
  }

  @Override
  public Optional<LeaseStatus> lease() {
    return session.reports.status();
  }

  @Override
  public void onLease(Consumer<HoldState> listener) {
    session.post(() -> session.reports.add(listener));
  }

  @Override
  public Optional<Throwable> silence() {
    return session.silence();
  }

  @Override
  public CompletableFuture<List<String>> namesAsync() {
    return askAsync(
        bucket -> bucket.keysAsync(LockKeys.ALL), found -> LockKeys.names(found.items()));
  }

  @Override
  public Observation observe(String name, HolderObserver observer) {
    var observation = new HolderWatch(this, LockKeys.of(name), observer);
    session.post(observation::open);
    return observation;
  }

  @Override
  public CompletableFuture<Boolean> evictAsync(String name, LockStatus.Holder holder) {
    var keys = LockKeys.of(name);
    return Eviction.begin(session, keys.lock(), found -> keys.release(), holder.token());
  }

  @Override
  public CompletableFuture<DrainReport> drainAsync(Duration longest) {
    checkNotNegative(longest);
    session.post(
        () -> {
          draining = true;
          List.copyOf(calls).forEach(PendingCall::closed);
          if (holds.isEmpty()) {
            end();
          } else {
            session.after(longest, this::end);
          }
        });
    return closed.copy();
  }

  private static void checkNotNegative(Duration longest) {
    if (longest.isNegative()) {
      throw new InvalidArgumentException(
          "time for holds to be released must be zero or more, got " + DurationText.of(longest));
    }
  }

  @Override
  public void drainOnShutdown(Duration longest) {
    checkNotNegative(longest);
    var hook = new ShutdownDrain(this, Session.untilNever(longest), session.options.closeTimeout());
    var before = onShutdown.getAndSet(hook);
    if (before != null) {
      before.unregister();
    }
    hook.register();
    // The client may have closed, or the hook been replaced, before it was registered.
    if (closed.isDone() || onShutdown.get() != hook) {
      hook.unregister();
    }
  }

  @Override
  public CompletableFuture<Void> closeAsync() {
    session.post(this::end);
    return closed.thenAccept(left -> {});
  }

  /**
 * Ends all calls, observations and leases. Idempotent.
 */
  private void end() {
    if (!closing) {
      closing = true;
      var left = holds.stream().map(held -> new DrainReport.Left(held.name(), held.token()));
      var report = new DrainReport(left.toList());
      List.copyOf(calls).forEach(PendingCall::closed);
      List.copyOf(observations).forEach(HolderWatch::close);
      var unused =
          session.close().whenComplete((nothing, error) -> session.post(() -> ended(report)));
    }
  }

  private void ended(DrainReport report) {
    List.copyOf(holds).forEach(HeldLock::goneWithClient);
    answer(() -> closed(report));
  }

  private void closed(DrainReport report) {
    closed.complete(report);
    session.promises.end();
    var hook = onShutdown.get();
    if (hook != null) {
      hook.unregister();
    }
    afterClose.run();
  }

  @Override
  public void close() {
    try {
      closeAsync().get(session.options.closeTimeout().toNanos(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (TimeoutException e) {
      log.warn("The store has not confirmed the end of the lease yet; its time to live ends it");
    } catch (ExecutionException e) {
      throw new IllegalStateException("closing cannot fail", e);
    }
  }

  /**
 * Completes a caller's future outside the mailbox.
 */
  private void answer(Runnable completion) {
    session.beside(completion);
  }
}
