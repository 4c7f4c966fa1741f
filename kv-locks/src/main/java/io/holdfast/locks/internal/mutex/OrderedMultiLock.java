package io.holdfast.locks.internal.mutex;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.locks.MultiHold;
import io.holdfast.locks.MultiLock;
import io.holdfast.locks.internal.hold.Acquirer;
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

  private MultiRequest request(RequesterId requester, Duration timeout) {
    return new MultiRequest(registry, locks, Acquirer.queues(timeout), requester);
  }

  /** Creates the request of a blocking call, after checking for self-deadlock. */
  private MultiRequest blocking(Duration timeout) {
    if (Acquirer.queues(timeout)) {
      locks.forEach(keys -> registry.threadHolds().checkMayWait(keys.name()));
    }
    return request(RequesterId.thisThread(), timeout);
  }

  @Override
  public MultiHold acquire(Duration timeout) throws InterruptedException {
    var request = blocking(timeout);
    return request.acquirer().acquire(request, timeout);
  }

  @Override
  public Optional<MultiHold> tryAcquire() throws InterruptedException {
    var request = blocking(Duration.ZERO);
    return request.acquirer().tryAcquire(request);
  }

  @Override
  public Optional<MultiHold> tryAcquire(Duration timeout) throws InterruptedException {
    var request = blocking(timeout);
    return request.acquirer().tryAcquire(request, timeout);
  }

  @Override
  public CompletableFuture<MultiHold> acquireAsync(Duration timeout) {
    var request = request(RequesterId.UNKNOWN, timeout);
    return request.acquirer().acquireAsync(request, timeout);
  }

  @Override
  public CompletableFuture<Optional<MultiHold>> tryAcquireAsync() {
    var request = request(RequesterId.UNKNOWN, Duration.ZERO);
    return request.acquirer().tryAcquireAsync(request);
  }

  @Override
  public CompletableFuture<Optional<MultiHold>> tryAcquireAsync(Duration timeout) {
    var request = request(RequesterId.UNKNOWN, timeout);
    return request.acquirer().tryAcquireAsync(request, timeout);
  }
}
