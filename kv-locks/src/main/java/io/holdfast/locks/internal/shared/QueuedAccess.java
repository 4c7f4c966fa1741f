package io.holdfast.locks.internal.shared;

import io.holdfast.kv.Entry;
import io.holdfast.kv.KeyRange;
import io.holdfast.kv.Listing;
import io.holdfast.locks.AccessStatus;
import io.holdfast.locks.Acquirable;
import io.holdfast.locks.Hold;
import io.holdfast.locks.LockStatus;
import io.holdfast.locks.internal.hold.Acquirer;
import io.holdfast.locks.internal.hold.Acquisition;
import io.holdfast.locks.internal.hold.AsyncSection;
import io.holdfast.locks.internal.hold.DeferredRelease;
import io.holdfast.locks.internal.hold.Eviction;
import io.holdfast.locks.internal.hold.HoldRegistry;
import io.holdfast.locks.internal.hold.HoldTimes;
import io.holdfast.locks.internal.protocol.LockRecord;
import io.holdfast.locks.internal.protocol.Requester;
import io.holdfast.locks.internal.protocol.RequesterId;
import io.holdfast.locks.internal.protocol.SharedKeys;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A semaphore or one side of a read-write lock, with a FIFO queue of tickets. */
class QueuedAccess implements Acquirable {
  private final HoldRegistry registry;
  private final SharedKeys keys;
  private final String holders;
  private final AdmissionRule admission;
  private final HoldTimes times;
  private final Acquirer<Hold> acquirer;

  /**
   * Creates the lock without contacting the store.
   *
   * @param holders the prefix of its holders' keys
   * @param admission decides when another holder is admitted
   */
  QueuedAccess(
      HoldRegistry registry,
      SharedKeys keys,
      String holders,
      AdmissionRule admission,
      HoldTimes times) {
    this.registry = registry;
    this.keys = keys;
    this.holders = holders;
    this.acquirer = new Acquirer<>(registry, held -> held, Acquirer::releaseUnclaimed);
    this.admission = admission;
    this.times = times;
  }

  @Override
  public final String name() {
    return keys.name();
  }

  /** Throws if the requester would wait for its own hold. */
  void checkMayWait(RequesterId requester) {}

  private Acquisition.Request request(Requester requester, Duration timeout) {
    DeferredRelease kept =
        holders.equals(keys.readers())
            ? DeferredRelease.find(registry, keys.writers(), requester)
            : null;
    if (kept != null && kept.tryExpectReader()) {
      // In the queue, a reader would wait for its own transaction, which keeps the write lock.
      return new Downgrade.Request(keys, kept.hold(), times, requester);
    }
    return new SharedRequest(keys, holders, admission, times, Acquirer.queues(timeout), requester);
  }

  /** Creates the request of a blocking call. */
  private Acquisition.Request blocking(Duration timeout) {
    var requester = Requester.blocking();
    if (Acquirer.queues(timeout)) {
      checkMayWait(requester.id());
    }
    return request(requester, timeout);
  }

  /** Starts {@link #tryAcquire(Duration)} for a caller that will block on the future. */
  final CompletableFuture<Optional<Hold>> begin(Duration timeout, Duration limit) {
    return acquirer.beginTry(blocking(timeout), limit);
  }

  /** Reads whether there is a holder. */
  final CompletableFuture<Boolean> isHeldAsync() {
    return registry
        .session()
        .callOnce(
            bucket -> bucket.rangesAsync(List.of(KeyRange.oldest(holders, 0))),
            found -> found.items().get(0).count() > 0);
  }

  @Override
  public final Hold acquire(Duration timeout) throws InterruptedException {
    return acquirer.acquire(blocking(timeout), timeout);
  }

  @Override
  public final Optional<Hold> tryAcquire() throws InterruptedException {
    return acquirer.tryAcquire(blocking(Duration.ZERO));
  }

  @Override
  public final Optional<Hold> tryAcquire(Duration timeout) throws InterruptedException {
    return acquirer.tryAcquire(blocking(timeout), timeout);
  }

  @Override
  public final CompletableFuture<Hold> acquireAsync(Duration timeout) {
    return acquirer.acquireAsync(request(Requester.async(), timeout), timeout);
  }

  @Override
  public final CompletableFuture<Optional<Hold>> tryAcquireAsync() {
    return acquirer.tryAcquireAsync(request(Requester.async(), Duration.ZERO));
  }

  @Override
  public final CompletableFuture<Optional<Hold>> tryAcquireAsync(Duration timeout) {
    return acquirer.tryAcquireAsync(request(Requester.async(), timeout), timeout);
  }

  @Override
  public final <T extends @Nullable Object> CompletableFuture<T> whileHeldAsync(
      Duration timeout, Function<? super Hold, ? extends CompletionStage<T>> task) {
    return AsyncSection.<Hold, T>run(() -> acquireAsync(timeout), task);
  }

  @Override
  public final CompletableFuture<AccessStatus> statusAsync() {
    return registry
        .session()
        .callOnce(
            bucket -> bucket.entriesAsync(holders + '*', keys.queue(holders) + '>'), this::status);
  }

  private AccessStatus status(Listing<Entry> found) {
    var inHand = new ArrayList<LockStatus.Holder>();
    var inLine = new ArrayList<LockStatus.Waiter>();
    for (var entry : found.items()) {
      var record = LockRecord.of(entry);
      if (entry.key().startsWith(holders)) {
        inHand.add(LockRecord.holder(entry));
      } else if (record != null) {
        inLine.add(
            new LockStatus.Waiter(record.owner(), record.lease(), entry.created(), entry.value()));
      }
    }
    return new AccessStatus(name(), inHand, inLine, found.revision());
  }

  @Override
  public final CompletableFuture<Boolean> evictAsync(LockStatus.Holder holder) {
    return Eviction.begin(
        registry.session(),
        holders + '*',
        found -> SharedKeys.release(found.key()),
        holder.token());
  }
}
