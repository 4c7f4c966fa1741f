package io.holdfast.spring.internal.method;

import io.holdfast.kv.FencingToken;
import io.holdfast.kv.UnavailableException;
import io.holdfast.locks.LockLostException;
import io.holdfast.locks.Mutex;
import io.holdfast.locks.MutexHandle;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The locks that threads hold through annotated methods. Unlike {@link Mutex#asLock}, a hold can
 * outlast its thread's call. Thread-safe.
 */
final class ReentrantHolds {
  private record Owner(Thread thread, String lock) {}

  private final Map<Owner, SharedHold> holds = new ConcurrentHashMap<>();

  /** Acquires the mutex, or enters this thread's hold again. */
  SharedHold enter(Mutex mutex, Duration timeout) {
    var owner = new Owner(Thread.currentThread(), mutex.name());
    SharedHold hold = holds.get(owner);
    if (hold == null) {
      try {
        hold = new SharedHold(owner, mutex.acquire(timeout));
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new UnavailableException(
            "interrupted while waiting for lock '" + mutex.name() + "'", e);
      }
      holds.put(owner, hold);
    }
    hold.enter();
    return hold;
  }

  /** One grant. Only the owner thread changes its fields; futures only run the final release. */
  final class SharedHold {
    private final Owner owner;
    private final MutexHandle handle;
    private final List<CompletableFuture<?>> results = new ArrayList<>();
    private int entries;

    private SharedHold(Owner owner, MutexHandle handle) {
      this.owner = owner;
      this.handle = handle;
    }

    FencingToken token() {
      return handle.token();
    }

    void check() {
      if (!handle.held()) {
        throw new LockLostException(handle.name(), handle.token(), handle.state());
      }
    }

    void enter() {
      entries++;
    }

    /** Keeps the lock until {@code work} ends, even if the returned future is cancelled. */
    <T> CompletableFuture<T> keepUntil(CompletionStage<T> work) {
      var ended = new CompletableFuture<Void>();
      results.add(ended);
      var checked =
          work.whenComplete(
              (value, failure) -> {
                try {
                  check();
                } finally {
                  ended.complete(null);
                }
              });
      return checked.toCompletableFuture().copy();
    }

    void exit() {
      if (--entries > 0) {
        return;
      }
      holds.remove(owner);
      var all = CompletableFuture.allOf(results.toArray(CompletableFuture<?>[]::new));
      if (all.isDone()) {
        handle.close();
      } else {
        var unused = all.thenCompose(ended -> handle.releaseAsync());
      }
    }
  }
}
