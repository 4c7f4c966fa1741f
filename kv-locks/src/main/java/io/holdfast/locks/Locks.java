package io.holdfast.locks;

import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.Waiting;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * The locks of one application on one store. Thread-safe; make one per process and close it at the
 * end.
 *
 * <p>All holds and waits of one {@code Locks} are kept alive by one {@link #lease}, made when first
 * needed and renewed in the background. When it is lost, everything held through it is lost; the
 * next acquisition makes a new one.
 *
 * <p>On a store without owned keys and transactions, such as a plain NATS server, there are mutexes
 * only. Each one that is held or waited for has a lease of its own there, the order of waiters is
 * not certain, and a mutex has no shortest time; see {@code docs/locks.md}.
 */
public interface Locks extends AutoCloseable {
  /**
   * The maximum number of waiters for one lock, across all clients. Further callers fail with
   * {@link io.holdfast.kv.OverloadedException}.
   */
  int MAX_WAITERS = 50_000;

  /**
   * The maximum number of waiting calls of one client, across all locks. Further callers fail with
   * {@link io.holdfast.kv.OverloadedException}.
   */
  int MAX_PENDING_CALLS = 100_000;

  /** The bucket that locks are in unless {@link LocksOptions#bucket} says otherwise. */
  String BUCKET = "locks";

  /** The locks in {@code store}, with every default and a scheduler of its own. */
  static Locks on(KeyValueStore store) {
    return on(store, options -> options);
  }

  /**
   * The locks in {@code store}, with a scheduler of their own and what {@code adjust} makes of the
   * default options.
   */
  static Locks on(KeyValueStore store, UnaryOperator<LocksOptions> adjust) {
    var scheduler = OwnThreads.scheduler();
    return new LockClient(store, adjust.apply(LocksOptions.on(scheduler)), scheduler::close);
  }

  /** The locks in {@code store}. */
  static Locks on(KeyValueStore store, LocksOptions options) {
    return new LockClient(store, options, () -> {});
  }

  /**
   * The lock called {@code name}: any text of 1 to 146 UTF-8 bytes, or longer where it is plain
   * ASCII: letters, digits, {@code -}, {@code _} and {@code /} count one of 440 bytes, all else
   * three for each UTF-8 byte. Makes no call to the store.
   *
   * @throws io.holdfast.kv.InvalidArgumentException when the name is empty or too long
   */
  Mutex mutex(String name);

  /**
   * The mutexes called {@code names}, as for {@link #mutex}, to be taken together; a name given
   * twice counts once. Makes no call to the store.
   *
   * @param names 1 to {@value MultiLock#MAX_NAMES}, in any order
   * @throws io.holdfast.kv.InvalidArgumentException when a name is empty or too long, or there are
   *     none or too many, or the store has mutexes only
   */
  MultiLock multiLock(String... names);

  /**
   * The read-write lock called {@code name}, as for {@link #mutex}; it has nothing to do with the
   * mutex of that name. Makes no call to the store.
   *
   * @throws io.holdfast.kv.InvalidArgumentException when the name is empty or too long, or the
   *     store has mutexes only
   */
  ReadWriteLock readWriteLock(String name);

  /**
   * The semaphore called {@code name}, as for {@link #mutex}, which all callers take to have {@code
   * permits}. Makes no call to the store.
   *
   * @param permits 1 to {@value Semaphore#MAX_PERMITS}
   * @throws io.holdfast.kv.InvalidArgumentException when the name is empty or too long, or {@code
   *     permits} out of range, or the store has mutexes only
   */
  Semaphore semaphore(String name, int permits);

  /**
   * The latch called {@code name}, as for {@link #mutex}, which all callers take to begin with
   * {@code count}. Makes no call to the store.
   *
   * @param count 1 to {@value Latch#MAX_COUNT}
   * @throws io.holdfast.kv.InvalidArgumentException when the name is empty or too long, or {@code
   *     count} out of range, or the store has mutexes only
   */
  Latch latch(String name, int count);

  /**
   * The barrier called {@code name}, as for {@link #mutex}, which all callers take to be for {@code
   * parties}. Makes no call to the store.
   *
   * @param parties 1 to {@value CyclicBarrier#MAX_PARTIES}
   * @throws io.holdfast.kv.InvalidArgumentException when the name is empty or too long, or {@code
   *     parties} out of range, or the store has mutexes only
   */
  CyclicBarrier cyclicBarrier(String name, int parties);

  /**
   * Who holds the lock and who waits, as of one revision; {@code name} as for {@link #mutex}. Fails
   * with {@link io.holdfast.kv.UnavailableException} where the store cannot be asked. Completes on
   * the scheduler's threads, as every future of this package does.
   */
  CompletableFuture<LockStatus> statusAsync(String name);

  /** See {@link #statusAsync}. */
  default LockStatus status(String name) throws InterruptedException {
    return Waiting.on(statusAsync(name));
  }

  /**
   * Returns the current holder of a mutex, or empty if it is free. Unlike {@link #statusAsync}, the
   * cost does not depend on the number of waiters. Fails as {@link #statusAsync} does.
   */
  default CompletableFuture<Optional<LockStatus.Holder>> holderAsync(String name) {
    return statusAsync(name).thenApply(LockStatus::holder);
  }

  /** See {@link #holderAsync}. */
  default Optional<LockStatus.Holder> holder(String name) throws InterruptedException {
    return Waiting.on(holderAsync(name));
  }

  /**
   * Why the lock is not free: who holds it, for which lock that one waits in its turn, and so on,
   * up to a circle of those who wait for each other; {@code name} as for {@link #mutex}. Costs a
   * read of all locks and tickets; fails as {@link #statusAsync} does.
   */
  CompletableFuture<WaitChain> whyAsync(String name);

  /** See {@link #whyAsync}. */
  default WaitChain why(String name) throws InterruptedException {
    return Waiting.on(whyAsync(name));
  }

  /**
   * How the lease stands on which everything depends that is held through this, for a health check.
   * A lost one is shown until there is the next. Empty before the first, and always on a store
   * where each mutex has a lease of its own. Makes no call to the store.
   */
  Optional<LeaseStatus> lease();

  /**
   * Tells {@code listener} how the lease stands, if there is one, and each change from then on, of
   * this lease and of those that follow it: one place that knows of the end of everything held
   * through this. Listeners are called one at a time, in order, on the scheduler's threads; what
   * they throw is logged. Tells nothing where {@link #lease} is always empty.
   */
  void onLease(Consumer<HoldState> listener);

  /**
   * Why the store did not answer the last request, if it did not: it cannot be reached, or is
   * overloaded or closed. Requests are made at least each third of a lease's time to live while
   * anything is held or waited for. Makes no call to the store.
   */
  Optional<Throwable> silence();

  /**
   * The names of all mutexes that somebody holds or waits for, sorted. Costs a read of all their
   * keys.
   */
  CompletableFuture<List<String>> namesAsync();

  /** See {@link #namesAsync}. */
  default List<String> names() throws InterruptedException {
    return Waiting.on(namesAsync());
  }

  /**
   * Tells {@code observer} who holds the lock, now and at each change, in the order of the tokens.
   * An observer that falls behind sees the newest holder and may miss some before.
   */
  Observation observe(String name, HolderObserver observer);

  /**
   * Takes the lock away from {@code holder}, found by {@link #status}, and gives it to the longest
   * waiting one, if any. For people: the holder learns of it soon, but not before; until then only
   * the fencing token protects the resource. It also ends the rest of a lock, see {@link
   * Mutex#atLeast}, and removes what stands in its place but was written by other hands, see {@link
   * LockStatus.Grip#FOREIGN}.
   *
   * @return whether it was taken away; false when that holder did not hold it any more; fails with
   *     {@link io.holdfast.kv.UnavailableException} or {@link
   *     io.holdfast.kv.IndeterminateException} when the store did not answer within a lease's time
   *     to live
   */
  CompletableFuture<Boolean> evictAsync(String name, LockStatus.Holder holder);

  /** See {@link #evictAsync}. */
  default boolean evict(String name, LockStatus.Holder holder) throws InterruptedException {
    return Waiting.on(evictAsync(name, holder));
  }

  /**
   * An orderly end: attempts end and none begins, holds have {@code longest} (zero or more) to be
   * released, then all is closed.
   *
   * @return the holds that were not released in time
   * @throws io.holdfast.kv.InvalidArgumentException when {@code longest} is negative
   */
  CompletableFuture<DrainReport> drainAsync(Duration longest);

  /** See {@link #drainAsync}. */
  default DrainReport drain(Duration longest) throws InterruptedException {
    return Waiting.on(drainAsync(longest));
  }

  /**
   * Has the JVM {@link #drain} these locks when it shuts down in an orderly way (the end of {@code
   * main}, {@code System.exit}, SIGTERM), and hand them over instead of leaving others to wait for
   * the lease to end. Holds have {@code longest} to be released, and the JVM waits at most {@link
   * LocksOptions#closeTimeout} longer. What is left is named in the log.
   *
   * <p>Shutdown hooks run beside each other: one that closes the store or the scheduler at the same
   * moment may come first. A second call replaces the first; {@link #close} undoes it.
   *
   * @param longest zero or more
   * @throws io.holdfast.kv.InvalidArgumentException when {@code longest} is negative
   * @throws IllegalStateException when the JVM is shutting down already: {@link #drain} then
   */
  void drainOnShutdown(Duration longest);

  /**
   * Ends every attempt and hold ({@link LossReason.Closed}) and ends the lease, with which
   * everything goes from the store in one step. The future completes when the store has confirmed
   * it or it cannot be told.
   */
  CompletableFuture<Void> closeAsync();

  /**
   * {@link #closeAsync}, waited for no longer than {@link LocksOptions#closeTimeout}. Idempotent.
   */
  @Override
  void close();
}
