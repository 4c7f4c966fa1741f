package io.holdfast.locks;

import io.holdfast.kv.InvalidArgumentException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** A multi-lock that acquires its mutexes in key order. */
final class OrderedMultiLock implements MultiLock {
  private final HoldRegistry registry;
  private final List<LockKeys> locks;

  OrderedMultiLock(HoldRegistry registry, String... names) {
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

  private MultiWish waiting(Asker asker) {
    return new MultiWish(registry, locks, true, asker);
  }

  private MultiWish trying(Asker asker) {
    return new MultiWish(registry, locks, false, asker);
  }

  /** Creates the request of a blocking call, after checking for self-deadlock. */
  private MultiWish blocking() {
    locks.forEach(keys -> registry.threadHolds().checkMayWait(keys.name()));
    return waiting(Asker.thisThread());
  }

  @Override
  public MultiHold acquire(Duration timeout) throws InterruptedException {
    var wish = blocking();
    return wish.asking().acquire(wish, timeout);
  }

  @Override
  public Optional<MultiHold> tryAcquire() throws InterruptedException {
    var wish = trying(Asker.thisThread());
    return wish.asking().tryAcquire(wish);
  }

  @Override
  public Optional<MultiHold> tryAcquire(Duration timeout) throws InterruptedException {
    var wish = blocking();
    return wish.asking().tryAcquire(wish, timeout);
  }

  @Override
  public CompletableFuture<MultiHold> acquireAsync(Duration timeout) {
    var wish = waiting(Asker.UNKNOWN);
    return wish.asking().acquireAsync(wish, timeout);
  }

  @Override
  public CompletableFuture<Optional<MultiHold>> tryAcquireAsync() {
    var wish = trying(Asker.UNKNOWN);
    return wish.asking().tryAcquireAsync(wish);
  }

  @Override
  public CompletableFuture<Optional<MultiHold>> tryAcquireAsync(Duration timeout) {
    var wish = waiting(Asker.UNKNOWN);
    return wish.asking().tryAcquireAsync(wish, timeout);
  }
}
