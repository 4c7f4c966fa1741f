package io.holdfast.locks.internal.shared;

import io.holdfast.kv.Entry;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.KeyRange;
import io.holdfast.kv.Listing;
import io.holdfast.kv.RangeResult;
import io.holdfast.kv.Transaction;
import io.holdfast.locks.Acquirable;
import io.holdfast.locks.Semaphore;
import io.holdfast.locks.internal.hold.HoldRegistry;
import io.holdfast.locks.internal.hold.HoldTimes;
import io.holdfast.locks.internal.protocol.SharedKeys;
import io.holdfast.locks.internal.session.Session;
import io.holdfast.locks.internal.session.Update;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** A semaphore with a FIFO queue of tickets; see {@code docs/contributing/lock-protocol.md}. */
public final class QueuedSemaphore extends QueuedAccess implements Semaphore {
  private final HoldRegistry registry;
  private final Session session;
  private final SharedKeys keys;
  private final int expectedPermits;
  private final SemaphoreAdmission admission;

  private QueuedSemaphore(
      HoldRegistry registry, SharedKeys keys, int expectedPermits, SemaphoreAdmission admission) {
    super(registry, keys, keys.held(), admission, HoldTimes.ANY);
    this.admission = admission;
    this.registry = registry;
    this.session = registry.session();
    this.keys = keys;
    this.expectedPermits = expectedPermits;
  }

  /** Creates a semaphore with the number of permits that the caller expects. */
  public static QueuedSemaphore of(HoldRegistry registry, SharedKeys keys, int expectedPermits) {
    check(keys, expectedPermits);
    return new QueuedSemaphore(
        registry, keys, expectedPermits, new SemaphoreAdmission(keys, expectedPermits, false));
  }

  @Override
  public Semaphore allowingOtherSizes() {
    return new QueuedSemaphore(
        registry, keys, expectedPermits, new SemaphoreAdmission(keys, expectedPermits, true));
  }

  @Override
  public Acquirable permits(int count) {
    if (count < 1 || count > MAX_PERMITS_PER_HOLD) {
      throw new InvalidArgumentException(
          "a hold of "
              + keys
              + " must have 1 to "
              + MAX_PERMITS_PER_HOLD
              + " permits, got "
              + count);
    }
    if (count == 1) {
      return this;
    }
    return new QueuedAccess(
        registry, keys, keys.held(), admission.withPermits(count), HoldTimes.ANY);
  }

  @Override
  public CompletableFuture<Integer> availablePermitsAsync() {
    var ranges = List.of(KeyRange.key(keys.size()), KeyRange.oldest(keys.held(), 0));
    return session
        .callOnce(bucket -> bucket.rangesAsync(ranges), Listing::items)
        .thenApply(found -> available(found.get(0), found.get(1)));
  }

  private int available(RangeResult size, RangeResult held) {
    int capacity =
        size.first()
            .filter(entry -> !entry.ttl().isFinite())
            .map(entry -> SemaphoreSize.of(entry).permits())
            .orElse(expectedPermits);
    return (int) Math.max(0, capacity - held.count());
  }

  private static void check(SharedKeys keys, int permits) {
    if (permits < 1 || permits > MAX_PERMITS) {
      throw new InvalidArgumentException(
          keys + " must have 1 to " + MAX_PERMITS + " permits, got " + permits);
    }
  }

  @Override
  public CompletableFuture<Void> resizeAsync(int permits) {
    check(keys, permits);
    return session.update(
        "resize " + keys,
        bucket -> bucket.getAsync(keys.size()),
        (found, uncertain) -> Update.Step.commit(resize(found, permits)));
  }

  private Transaction resize(Optional<Entry> size, int permits) {
    return size.isPresent()
        ? SemaphoreSize.of(size.get()).change(keys.size(), permits, expectedPermits)
        : SemaphoreSize.create(keys.size(), permits, expectedPermits);
  }
}
