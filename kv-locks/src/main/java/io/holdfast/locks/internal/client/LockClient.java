package io.holdfast.locks.internal.client;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.Entry;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.Listing;
import io.holdfast.kv.internal.logging.Log;
import io.holdfast.locks.CyclicBarrier;
import io.holdfast.locks.DrainReport;
import io.holdfast.locks.HoldState;
import io.holdfast.locks.HolderObserver;
import io.holdfast.locks.Latch;
import io.holdfast.locks.LeaseStatus;
import io.holdfast.locks.LockStatus;
import io.holdfast.locks.Locks;
import io.holdfast.locks.LocksOptions;
import io.holdfast.locks.LossReason;
import io.holdfast.locks.MultiLock;
import io.holdfast.locks.Mutex;
import io.holdfast.locks.Observation;
import io.holdfast.locks.ReadWriteLock;
import io.holdfast.locks.Semaphore;
import io.holdfast.locks.WaitChain;
import io.holdfast.locks.internal.barrier.CountedLatch;
import io.holdfast.locks.internal.barrier.LeasedBarrier;
import io.holdfast.locks.internal.barrier.NamedBarrier;
import io.holdfast.locks.internal.barrier.NamedLatch;
import io.holdfast.locks.internal.hold.ClosingClient;
import io.holdfast.locks.internal.hold.Eviction;
import io.holdfast.locks.internal.hold.HoldRegistry;
import io.holdfast.locks.internal.hold.HoldTimes;
import io.holdfast.locks.internal.hold.KeptLocks;
import io.holdfast.locks.internal.inspect.ChainReader;
import io.holdfast.locks.internal.inspect.LockListing;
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
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Creates the lock recipes of one client, which {@link ClientShutdown} closes. Mutable state is
 * confined to the session's mailbox.
 */
public final class LockClient implements Locks, ClosingClient {
  private static final Log log = Log.of(LockClient.class);

  private final Session session;
  private final HoldRegistry holds;
  private final ClientShutdown shutdown;
  private final Set<HolderWatch> observations = new LinkedHashSet<>();

  /**
   * Creates a client.
   *
   * @param afterClose releases resources that the client owns
   */
  public LockClient(KeyValueStore store, LocksOptions options, Runnable afterClose) {
    this.session = new Session(store, options);
    this.holds = new HoldRegistry(session);
    this.shutdown = new ClientShutdown(holds, this::closeObservations, afterClose);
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

  public Session session() {
    return session;
  }

  @Override
  public KeptLocks keptLocks() {
    return holds.kept();
  }

  @Override
  public void expireAfterErrors() {
    session.keepsLeasesOnError = true;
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
    return session.callOnce(
        bucket -> holderAndTickets(bucket, keys), found -> new LockListing(found).status(name));
  }

  /** During concurrent writes, a listing on nats-server 2.9.10 can omit a key that a get finds. */
  private CompletionStage<Listing<Entry>> holderAndTickets(Bucket bucket, LockKeys keys) {
    return bucket
        .entriesAsync(keys.lock(), keys.tickets())
        .thenCompose(found ->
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
    return session.callOnce(
        bucket -> bucket.getAsync(keys.lock()), lock -> lock.map(LockRecord::holder));
  }

  @Override
  public CompletableFuture<WaitChain> waitChainAsync(String name) {
    var keys = LockKeys.of(name);
    return session.callOnce(
        bucket -> new ChainReader(bucket, keys.name()).read(),
        found -> new LockListing(found).chain(keys.name()));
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
    return session.storeFailure();
  }

  @Override
  public CompletableFuture<List<String>> namesAsync() {
    return session.callOnce(
        bucket -> bucket.keysAsync(LockKeys.allFilters()), found -> LockKeys.names(found.items()));
  }

  @Override
  public Observation observe(String name, HolderObserver observer) {
    var observation = new HolderWatch(session, LockKeys.of(name), observer, observations::remove);
    session.post(() -> {
      if (!shutdown.isClosing()) {
        observations.add(observation);
        observation.open();
      } else {
        log.warn("Cannot observe lock '{}': the lock client is closed", name);
      }
    });
    return observation;
  }

  private void closeObservations() {
    List.copyOf(observations).forEach(HolderWatch::close);
  }

  @Override
  public CompletableFuture<Boolean> evictAsync(String name, LockStatus.Holder holder) {
    var keys = LockKeys.of(name);
    return Eviction.begin(session, keys.lock(), found -> keys.release(), holder.token());
  }

  @Override
  public CompletableFuture<DrainReport> drainAsync(Duration longest) {
    return shutdown.drainAsync(longest);
  }

  @Override
  public DrainReport drainBounded(Duration longest) throws InterruptedException {
    return shutdown.drainBounded(longest);
  }

  @Override
  public void drainOnShutdown(Duration longest) {
    shutdown.drainOnShutdown(this, longest);
  }

  @Override
  public CompletableFuture<Void> closeAsync() {
    return shutdown.closeAsync();
  }

  @Override
  public void close() {
    shutdown.close();
  }
}
