package io.holdfast.locks.internal.mutex;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.locks.MultiHold;
import io.holdfast.locks.MultiLock;
import io.holdfast.locks.internal.hold.HoldRegistry;
import io.holdfast.locks.internal.protocol.LockKeys;
import io.holdfast.locks.internal.protocol.RequesterId;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** A multi-lock that acquires its mutexes in key order. */
public final class OrderedMultiLock implements MultiLock {
  private final HoldRegistry registry;
  private final List<LockKeys> locks;

  public OrderedMultiLock(HoldRegistry registry, String... names) {
    this.registry = registry;
    this.locks =
        Stream.of(names)
            .map(LockKeys::of)
            .distinct()
            .sorted(Comparator.comparing(LockKeys::lock))
            .toList();
    if (locks.isEmpty() || locks.size() > MAX_NAMES) {
      throw new InvalidArgumentException(
          "a multi-lock must have 1 to " + MAX_NAMES + " names, got " + locks.size());
    }
  }

  @Override
  public List<String> names() {
    return locks.stream().map(LockKeys::name).toList();
  }

  private MultiRequest waiting(RequesterId requester) {
    return new MultiRequest(registry, locks, true, requester);
  }

  private MultiRequest trying(RequesterId requester) {
    return new MultiRequest(registry, locks, false, requester);
  }

  /** Creates the request of a blocking call, after checking for self-deadlock. */
  private MultiRequest blocking() {
    locks.forEach(keys -> registry.threadHolds().checkMayWait(keys.name()));
    return waiting(RequesterId.thisThread());
  }

  @Override
  public MultiHold acquire(Duration timeout) throws InterruptedException {
    var request = blocking();
    return request.acquirer().acquire(request, timeout);
  }

  @Override
  public Optional<MultiHold> tryAcquire() throws InterruptedException {
    var request = trying(RequesterId.thisThread());
    return request.acquirer().tryAcquire(request);
  }

  @Override
  public Optional<MultiHold> tryAcquire(Duration timeout) throws InterruptedException {
    var request = blocking();
    return request.acquirer().tryAcquire(request, timeout);
  }

  @Override
  public CompletableFuture<MultiHold> acquireAsync(Duration timeout) {
    var request = waiting(RequesterId.UNKNOWN);
    return request.acquirer().acquireAsync(request, timeout);
  }

  @Override
  public CompletableFuture<Optional<MultiHold>> tryAcquireAsync() {
    var request = trying(RequesterId.UNKNOWN);
    return request.acquirer().tryAcquireAsync(request);
  }

  @Override
  public CompletableFuture<Optional<MultiHold>> tryAcquireAsync(Duration timeout) {
    var request = waiting(RequesterId.UNKNOWN);
    return request.acquirer().tryAcquireAsync(request, timeout);
  }
}
