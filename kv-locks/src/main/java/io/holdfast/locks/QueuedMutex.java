package io.holdfast.locks;

import io.holdfast.kv.Bytes;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** A mutex with a FIFO queue of tickets; see {@code docs/lock-protocol.md}. */
final class QueuedMutex implements Mutex {
  private final HoldRegistry registry;
  private final LockKeys keys;
  private final Bytes value;
  private final HoldTimes times;
  private final Asking<MutexHandle> asking;

  QueuedMutex(HoldRegistry registry, LockKeys keys, Bytes value, HoldTimes times) {
    this.registry = registry;
    this.keys = keys;
    this.value = value;
    this.times = times;
    this.asking = new Asking<>(registry, held -> held, Asking::giveBack);
  }

  @Override
  public String name() {
    return keys.name();
  }

  @Override
  public Mutex showing(Bytes newValue) {
    return new QueuedMutex(registry, keys, newValue, times);
  }

  @Override
  public Mutex atMost(Duration longest) {
    return new QueuedMutex(registry, keys, value, times.atMost(name(), longest));
  }

  @Override
  public Mutex atLeast(Duration shortest) {
    registry.session().refuseWherePlain("minimum hold times");
    return new QueuedMutex(registry, keys, value, times.atLeast(name(), shortest));
  }

  private Acquisition.Wish waiting(Asker asker) {
    return new MutexWish(keys, value, true, times, asker);
  }

  private Acquisition.Wish trying(Asker asker) {
    return new MutexWish(keys, value, false, times, asker);
  }

  /** Creates the request of a blocking call, after checking for self-deadlock. */
  private Acquisition.Wish blocking(Duration timeout) {
    var wish = waiting(Asker.thisThread());
    Asking.check(wish, timeout);
    registry.threadHolds().checkMayWait(name());
    return wish;
  }

  @Override
  public CompletableFuture<MutexHandle> acquireAsync(Duration timeout) {
    return asking.acquireAsync(waiting(Asker.UNKNOWN), timeout);
  }

  @Override
  public CompletableFuture<Optional<MutexHandle>> tryAcquireAsync(Duration timeout) {
    return asking.tryAcquireAsync(waiting(Asker.UNKNOWN), timeout);
  }

  @Override
  public CompletableFuture<Optional<MutexHandle>> tryAcquireAsync() {
    return asking.tryAcquireAsync(trying(Asker.UNKNOWN));
  }

  @Override
  public MutexHandle acquire(Duration timeout) throws InterruptedException {
    return asking.acquire(blocking(timeout), timeout);
  }

  /** Starts {@link #acquire} for a caller that will block on the future. */
  CompletableFuture<MutexHandle> begin(Duration timeout) {
    return asking.begin(blocking(timeout), timeout);
  }

  @Override
  public Optional<MutexHandle> tryAcquire() throws InterruptedException {
    return asking.tryAcquire(trying(Asker.thisThread()));
  }

  /** Starts {@link #tryAcquire()} for a caller that will block on the future. */
  CompletableFuture<Optional<MutexHandle>> beginTry() {
    return asking.beginTry(trying(Asker.thisThread()));
  }

  @Override
  public Optional<MutexHandle> tryAcquire(Duration timeout) throws InterruptedException {
    return asking.tryAcquire(blocking(timeout), timeout);
  }

  @Override
  public <T, X extends Exception> T whileHeld(Duration timeout, GuardedTask<T, X> task)
      throws X, InterruptedException {
    var holds = registry.threadHolds();
    try (var held = acquire(timeout)) {
      var own = holds.enter(held, ThreadHolds.Way.GUARDED_SECTION);
      try {
        return new GuardedSection(registry.session(), held).run(task);
      } finally {
        holds.leave(own);
      }
    }
  }

  @Override
  public ThreadOwnedLock asLock() {
    return new MutexLockView(this, registry.threadHolds());
  }
}
