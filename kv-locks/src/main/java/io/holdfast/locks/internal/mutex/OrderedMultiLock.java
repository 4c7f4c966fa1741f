package io.holdfast.locks.internal.mutex;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.locks.MultiHold;
import io.holdfast.locks.MultiLock;
import io.holdfast.locks.internal.hold.Acquirer;
import io.holdfast.locks.internal.hold.HoldRegistry;
import io.holdfast.locks.internal.protocol.LockKeys;
import io.holdfast.locks.internal.protocol.Requester;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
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

  /** Makes a blocking call, after checking for self-deadlock. */
  private <T> T blocking(Duration timeout, Function<MultiHold, T> wrap, MultiCall.Start<T> start)
      throws InterruptedException {
    if (Acquirer.queues(timeout)) {
      locks.forEach(keys -> registry.threadHolds().checkMayWait(keys.name()));
    }
    return new MultiCall<>(registry, locks, Requester.blocking(), timeout, wrap, start).await();
  }

  private <T> CompletableFuture<T> async(
      Duration timeout, Function<MultiHold, T> wrap, MultiCall.Start<T> start) {
    return new MultiCall<>(registry, locks, Requester.async(), timeout, wrap, start).future();
  }

  @Override
  public MultiHold acquire(Duration timeout) throws InterruptedException {
    return blocking(timeout, held -> held, (acquirer, request) -> acquirer.begin(request, timeout));
  }

  @Override
  public Optional<MultiHold> tryAcquire() throws InterruptedException {
    return blocking(
        Duration.ZERO,
        Optional::of,
        (acquirer, request) -> acquirer.beginTry(request, acquirer.longestTry()));
  }

  @Override
  public Optional<MultiHold> tryAcquire(Duration timeout) throws InterruptedException {
    return blocking(
        timeout, Optional::of, (acquirer, request) -> acquirer.beginTry(request, timeout));
  }

  @Override
  public CompletableFuture<MultiHold> acquireAsync(Duration timeout) {
    return async(
        timeout, held -> held, (acquirer, request) -> acquirer.acquireAsync(request, timeout));
  }

  @Override
  public CompletableFuture<Optional<MultiHold>> tryAcquireAsync() {
    return async(Duration.ZERO, Optional::of, Acquirer::tryAcquireAsync);
  }

  @Override
  public CompletableFuture<Optional<MultiHold>> tryAcquireAsync(Duration timeout) {
    return async(
        timeout, Optional::of, (acquirer, request) -> acquirer.tryAcquireAsync(request, timeout));
  }
}
