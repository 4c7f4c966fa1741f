package io.holdfast.locks.internal.mutex;

import io.holdfast.kv.Bytes;
import io.holdfast.locks.GuardedTask;
import io.holdfast.locks.Hold;
import io.holdfast.locks.Mutex;
import io.holdfast.locks.MutexHandle;
import io.holdfast.locks.ThreadOwnedLock;
import io.holdfast.locks.internal.hold.Acquirer;
import io.holdfast.locks.internal.hold.Acquisition;
import io.holdfast.locks.internal.hold.AsyncSection;
import io.holdfast.locks.internal.hold.HoldRegistry;
import io.holdfast.locks.internal.hold.HoldTimes;
import io.holdfast.locks.internal.hold.LockView;
import io.holdfast.locks.internal.hold.ThreadHolds;
import io.holdfast.locks.internal.protocol.LockKeys;
import io.holdfast.locks.internal.protocol.Requester;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A mutex with a FIFO queue of tickets; see {@code docs/contributing/lock-protocol.md}. */
public final class QueuedMutex implements Mutex {
  private final HoldRegistry registry;
  private final LockKeys keys;
  private final Bytes value;
  private final HoldTimes times;
  private final Acquirer<MutexHandle> acquirer;

  public QueuedMutex(HoldRegistry registry, LockKeys keys, Bytes value, HoldTimes times) {
    this.registry = registry;
    this.keys = keys;
    this.value = value;
    this.times = times;
    this.acquirer = new Acquirer<>(registry, held -> held, Acquirer::releaseUnclaimed);
  }

  @Override
  public String name() {
    return keys.name();
  }

  @Override
  public Mutex withValue(Bytes newValue) {
    return new QueuedMutex(registry, keys, newValue, times);
  }

  @Override
  public Mutex atMost(Duration longest) {
    return new QueuedMutex(registry, keys, value, times.atMost(name(), longest));
  }

  @Override
  public Mutex atLeast(Duration shortest) {
    registry.session().requireTransactions("minimum hold times");
    return new QueuedMutex(registry, keys, value, times.atLeast(name(), shortest));
  }

  private Acquisition.Request request(Requester requester, Duration timeout) {
    return new MutexRequest(keys, value, Acquirer.queues(timeout), times, requester);
  }

  /** Creates the request of a blocking call, after checking for self-deadlock. */
  private Acquisition.Request blocking(Duration timeout) {
    if (Acquirer.queues(timeout)) {
      registry.threadHolds().checkMayWait(name());
    }
    return request(Requester.blocking(), timeout);
  }

  @Override
  public CompletableFuture<MutexHandle> acquireAsync(Duration timeout) {
    return acquirer.acquireAsync(request(Requester.async(), timeout), timeout);
  }

  @Override
  public CompletableFuture<Optional<MutexHandle>> tryAcquireAsync(Duration timeout) {
    return acquirer.tryAcquireAsync(request(Requester.async(), timeout), timeout);
  }

  @Override
  public CompletableFuture<Optional<MutexHandle>> tryAcquireAsync() {
    return acquirer.tryAcquireAsync(request(Requester.async(), Duration.ZERO));
  }

  @Override
  public MutexHandle acquire(Duration timeout) throws InterruptedException {
    return acquirer.acquire(blocking(timeout), timeout);
  }

  @Override
  public Optional<MutexHandle> tryAcquire() throws InterruptedException {
    return acquirer.tryAcquire(blocking(Duration.ZERO));
  }

  @Override
  public Optional<MutexHandle> tryAcquire(Duration timeout) throws InterruptedException {
    return acquirer.tryAcquire(blocking(timeout), timeout);
  }

  @Override
  public <T extends @Nullable Object, X extends Exception> T whileHeld(
      Duration timeout, GuardedTask<T, X> task) throws X, InterruptedException {
    var holds = registry.threadHolds();
    try (var held = acquire(timeout)) {
      var own = holds.enter(held, ThreadHolds.Source.SECTION);
      try {
        return new GuardedSection(registry.session(), held).run(task);
      } finally {
        holds.leave(own);
      }
    }
  }

  @Override
  public <T extends @Nullable Object> CompletableFuture<T> whileHeldAsync(
      Duration timeout, Function<? super MutexHandle, ? extends CompletionStage<T>> task) {
    return AsyncSection.<MutexHandle, T>run(() -> acquireAsync(timeout), task);
  }

  private CompletableFuture<Optional<MutexHandle>> beginForView(Duration timeout, Duration limit) {
    var wait = acquirer.beginTry(blocking(timeout), limit);
    Hold part = registry.threadHolds().multiLockPart(name());
    if (part != null) {
      SelfWaitWarning.watch(registry.session(), part, wait);
    }
    return wait;
  }

  @Override
  public ThreadOwnedLock asLock() {
    return new LockView(
        registry,
        name(),
        ThreadHolds.Source.MUTEX_VIEW,
        this::beginForView,
        () ->
            registry
                .session()
                .callOnce(bucket -> bucket.getAsync(keys.lock()), Optional::isPresent));
  }
}
