package io.holdfast.locks;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** The recipes that queue, behind one interface. A grant is represented by its release. */
enum Recipe {
  MUTEX,
  MULTI_LOCK,
  SEMAPHORE,
  READER,
  WRITER,
  READER_AFTER_WRITERS,
  PREFERRED_WRITER;

  CompletableFuture<Optional<Runnable>> tryAcquire(Locks locks, Duration timeout) {
    var shared = locks.readWriteLock("a");
    return switch (this) {
      case MUTEX -> release(locks.mutex("a").tryAcquireAsync(timeout), MutexHandle::releaseAsync);
      case MULTI_LOCK ->
          release(locks.multiLock("a", "b").tryAcquireAsync(timeout), MultiHold::releaseAsync);
      case SEMAPHORE -> tryAcquire(locks.semaphore("a", 1), timeout);
      case READER -> tryAcquire(shared.readLock(), timeout);
      case WRITER -> tryAcquire(shared.writeLock(), timeout);
      case READER_AFTER_WRITERS -> tryAcquire(shared.preferringWriters().readLock(), timeout);
      case PREFERRED_WRITER -> tryAcquire(shared.preferringWriters().writeLock(), timeout);
    };
  }

  private static CompletableFuture<Optional<Runnable>> tryAcquire(
      Acquirable lock, Duration timeout) {
    return release(lock.tryAcquireAsync(timeout), Hold::releaseAsync);
  }

  /** Returns a recipe whose holder makes this one wait. */
  Recipe blocker() {
    return this == READER || this == READER_AFTER_WRITERS ? WRITER : this;
  }

  private static <H> CompletableFuture<Optional<Runnable>> release(
      CompletableFuture<Optional<H>> grant, Function<H, CompletableFuture<?>> release) {
    CompletableFuture<Optional<Runnable>> call =
        grant.thenApply(result ->
            result.map(hold ->
                () -> {
                  var _ = release.apply(hold);
                }));
    var _ = call.whenComplete((result, error) -> grant.cancel(false));
    return call;
  }
}
