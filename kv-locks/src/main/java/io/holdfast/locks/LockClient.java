package io.holdfast.locks;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.Entry;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.Listing;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.internal.Closing;
import io.holdfast.kv.internal.logging.Log;
import io.holdfast.kv.time.DurationText;
import io.holdfast.locks.internal.barrier.CountedLatch;
import io.holdfast.locks.internal.barrier.LeasedBarrier;
import io.holdfast.locks.internal.barrier.NamedBarrier;
import io.holdfast.locks.internal.barrier.NamedLatch;
import io.holdfast.locks.internal.hold.ClosingClient;
import io.holdfast.locks.internal.hold.DrainLimit;
import io.holdfast.locks.internal.hold.Eviction;
import io.holdfast.locks.internal.hold.HeldLock;
import io.holdfast.locks.internal.hold.HoldRegistry;
import io.holdfast.locks.internal.hold.HoldTimes;
import io.holdfast.locks.internal.hold.KeptLocks;
import io.holdfast.locks.internal.inspect.LockListing;
import io.holdfast.locks.internal.inspect.LockTable;
import io.holdfast.locks.internal.mutex.HolderWatch;
import io.holdfast.locks.internal.mutex.OrderedMultiLock;
import io.holdfast.locks.internal.mutex.QueuedMutex;
import io.holdfast.locks.internal.protocol.LockKeys;
import io.holdfast.locks.internal.protocol.LockRecord;
import io.holdfast.locks.internal.protocol.SharedKeys;
import io.holdfast.locks.internal.session.Session;
import io.holdfast.locks.internal.shared.QueuedReadWriteLock;
import io.holdfast.locks.internal.shared.QueuedSemaphore;
import java.time.Duration;
import java.util.Comparator;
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
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Creates the lock recipes of one client and manages its shutdown. Mutable state is confined to the
 * session's mailbox.
 */
final class LockClient implements Locks, ClosingClient {
  private static final Log log = Log.of(LockClient.class);

  private final Session session;
  private final HoldRegistry holds;
  private final Runnable afterClose;

  /** Completed in the mailbox when closing begins, with the holds that remain. */
  private final CompletableFuture<DrainReport> remaining = new CompletableFuture<>();

  /** Completed when the leases are deleted or left to expire. */
  private final CompletableFuture<Void> leasesEnded = new CompletableFuture<>();

  /** Completed with those holds when closing has ended. */
  private final CompletableFuture<DrainReport> closed = new CompletableFuture<>();

  private final AtomicReference<@Nullable ShutdownDrain> onShutdown = new AtomicReference<>();

  private final Set<HolderWatch> observations = new LinkedHashSet<>();

  /** Set by the first call of {@link #close}, and completed when that has waited for the tasks. */
  private final AtomicReference<@Nullable CompletableFuture<Void>> firstClose =
      new AtomicReference<>();

  private boolean closing;

  /**
   * Creates a client.
   *
   * @param afterClose releases resources that the client owns
   */
  LockClient(KeyValueStore store, LocksOptions options, Runnable afterClose) {
    this.session = new Session(store, options);
    this.holds = new HoldRegistry(session);
    this.afterClose = afterClose;
    if (session.isPlain()) {
      log.info(
          "Store '{}' supports only mutexes, without strict FIFO order; see docs/reference/locks.md",
          store.capabilities().description());
    }
    session.supervise(this::restart);
  }

  private void restart(LossReason reason) {
    holds.abortAll(reason);
    observations.forEach(HolderWatch::forgetReported);
  }

  Session session() {
    return session;
  }

  @Override
  public KeptLocks keptLocks() {
    return holds.kept();
  }

  @Override
  public void expireAfterErrors() {
    session.expiresAfterErrors = true;
  }

  @Override
  public Mutex mutex(String name) {
    return new QueuedMutex(holds, LockKeys.of(name), Bytes.EMPTY, HoldTimes.ANY);
  }

  @Override
  public MultiLock multiLock(String... names) {
    session.requireTransactions("multi-locks");
    return new OrderedMultiLock(holds, names);
  }

  @Override
  public ReadWriteLock readWriteLock(String name) {
    session.requireTransactions("read-write locks");
    return QueuedReadWriteLock.fair(holds, SharedKeys.readWriteLock(name));
  }

  @Override
  public Semaphore semaphore(String name, int permits) {
    session.requireTransactions("semaphores");
    return QueuedSemaphore.of(holds, SharedKeys.semaphore(name), permits);
  }

  @Override
  public Latch latch(String name, int count) {
    session.requireTransactions("latches");
    return new CountedLatch(session, NamedLatch.of(name, count));
  }

  @Override
  public CyclicBarrier cyclicBarrier(String name, int parties) {
    session.requireTransactions("barriers");
    return new LeasedBarrier(session, NamedBarrier.of(name, parties));
  }

  @Override
  public CompletableFuture<LockStatus> statusAsync(String name) {
    var keys = LockKeys.of(name);
    return session.requestAsync(
        bucket -> holderAndTickets(bucket, keys), found -> new LockListing(found).status(name));
  }

  /** During concurrent writes, a listing on nats-server 2.9.10 can omit a key that a get finds. */
  private CompletionStage<Listing<Entry>> holderAndTickets(Bucket bucket, LockKeys keys) {
    return bucket
        .entriesAsync(keys.lock(), keys.tickets())
        .thenCompose(
            found ->
                !session.isPlain()
                        || found.items().stream().anyMatch(entry -> entry.key().equals(keys.lock()))
                    ? CompletableFuture.completedStage(found)
                    : bucket
                        .getAsync(keys.lock())
                        .thenApply(lock -> lock.map(entry -> with(found, entry)).orElse(found)));
  }

  private static Listing<Entry> with(Listing<Entry> found, Entry entry) {
    return new Listing<>(
        Stream.concat(found.items().stream(), Stream.of(entry))
            .sorted(Comparator.comparingLong(Entry::revision))
            .toList(),
        Math.max(found.revision(), entry.revision()));
  }

  @Override
  public CompletableFuture<Optional<LockStatus.Holder>> holderAsync(String name) {
    var keys = LockKeys.of(name);
    return session.requestAsync(
        bucket -> bucket.getAsync(keys.lock()), lock -> lock.map(LockRecord::holder));
  }

  @Override
  public CompletableFuture<WaitChain> waitChainAsync(String name) {
    var keys = LockKeys.of(name);
    return session.requestAsync(
        bucket -> bucket.entriesAsync(LockTable.FILTERS.toArray(String[]::new)),
        found -> new LockListing(found).chain(keys.name()));
  }

  @Deprecated
  @SuppressWarnings("InlineMeSuggester") // The annotation would be a new dependency.
  @Override
  public CompletableFuture<WaitChain> whyAsync(String name) {
    return waitChainAsync(name);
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
  public Optional<Throwable> storeFailure() {
    return session.reachability();
  }

  @Deprecated
  @SuppressWarnings("InlineMeSuggester") // The annotation would be a new dependency.
  @Override
  public Optional<Throwable> silence() {
    return storeFailure();
  }

  @Override
  public CompletableFuture<List<String>> namesAsync() {
    return session.requestAsync(
        bucket -> bucket.keysAsync(LockKeys.allFilters()), found -> LockKeys.names(found.items()));
  }

  @Override
  public Observation observe(String name, HolderObserver observer) {
    var observation = new HolderWatch(session, LockKeys.of(name), observer, observations::remove);
    session.post(
        () -> {
          if (!closing) {
            observations.add(observation);
            observation.open();
          } else {
            log.warn("Cannot observe lock '{}': the lock client is closed", name);
          }
        });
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
          var unused =
              remaining.thenRun(
                  () -> session.giveUpAfter(DrainLimit.of(session.options), leasesEnded));
          holds.whenEmpty(this::end);
          session.calls.close();
          if (holds.all().isEmpty()) {
            end();
          } else {
            session.after(longest, this::end);
          }
        });
    return session.context.around(closed.copy());
  }

  @Override
  public DrainReport drainBounded(Duration longest) throws InterruptedException {
    var unused = drainAsync(longest);
    try {
      // The close timeout may be zero, but even a healthy scheduler needs some time.
      Duration limit =
          Session.clamp(longest).plus(Session.clamp(session.options.closeTimeout())).plusSeconds(1);
      remaining.get(TimeUnit.NANOSECONDS.convert(limit), TimeUnit.NANOSECONDS);
    } catch (TimeoutException | ExecutionException e) {
      log.debug("The timer of the drain did not fire; its scheduler may be closed", e);
    }
    if (!awaitClosed()) {
      holds.kept().report();
    }
    if (!remaining.isDone()) {
      throw new UnavailableException(
          "cannot drain the locks: their scheduler runs no tasks; drain on another thread, and close the scheduler afterwards");
    }
    return remaining.join();
  }

  private static void checkNotNegative(Duration longest) {
    if (longest.isNegative()) {
      throw new InvalidArgumentException(
          "drain timeout must be zero or more, got " + DurationText.of(longest));
    }
  }

  @Override
  public void drainOnShutdown(Duration longest) {
    checkNotNegative(longest);
    var hook = new ShutdownDrain(this, Session.clamp(longest), session.options.closeTimeout());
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
    return session.context.around(closed.thenAccept(left -> {}));
  }

  /** Ends all calls, observations and leases. Idempotent. */
  private void end() {
    if (!closing) {
      closing = true;
      var left = holds.all().stream().map(held -> new DrainReport.Left(held.name(), held.token()));
      var report = new DrainReport(left.toList());
      remaining.complete(report);
      session.calls.close();
      List.copyOf(observations).forEach(HolderWatch::close);
      var unusedEnd = leasesEnded.thenRun(() -> session.post(() -> ended(report)));
      var unused = holds.closeLeases().whenComplete((nothing, error) -> leasesEnded.complete(null));
    }
  }

  private void ended(DrainReport report) {
    holds.all().forEach(HeldLock::onClientClosed);
    answer(() -> closed(report));
  }

  private void closed(DrainReport report) {
    var waiting = firstClose.get();
    if (waiting == null || waiting.isDone()) {
      holds.kept().report();
    }
    closed.complete(report);
    session.futures.end();
    var hook = onShutdown.get();
    if (hook != null) {
      hook.unregister();
    }
    afterClose.run();
  }

  @Override
  public void close() {
    var own = new CompletableFuture<Void>();
    var earlier = firstClose.compareAndExchange(null, own);
    Duration timeout = Session.clamp(session.options.closeTimeout());
    long startNanos = session.clock.nanos();
    try {
      // A later call from a task does not wait, or two tasks could wait for each other.
      if (awaitClosed() && (earlier == null || !holds.kept().needsCurrentThread())) {
        Duration left = timeout.minusNanos(session.clock.nanos() - startNanos);
        holds.kept().await(left, earlier == null ? own : earlier);
      }
    } finally {
      own.complete(null);
      if (earlier == null) {
        holds.kept().report();
      }
    }
  }

  /** Closes the client, and returns whether that has ended within the close timeout. */
  private boolean awaitClosed() {
    try {
      Closing.await(this::closeAsync, session.options.closeTimeout());
      return true;
    } catch (TimeoutException e) {
      log.warn("Timed out deleting the lease; it will expire after its TTL");
      return false;
    } catch (ExecutionException e) {
      throw new IllegalStateException("unexpected failure while closing the lock client", e);
    }
  }

  /** Completes a caller's future outside the mailbox. */
  private void answer(Runnable completion) {
    session.runOutside(completion);
  }
}
