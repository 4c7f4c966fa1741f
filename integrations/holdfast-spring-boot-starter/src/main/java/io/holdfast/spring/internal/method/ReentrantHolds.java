package io.holdfast.spring.internal.method;

import io.holdfast.locks.Hold;
import io.holdfast.locks.Mutex;
import io.holdfast.spring.DistributedLock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The locks that threads hold through annotated methods. Unlike {@link Mutex#asLock}, a hold can
 * outlast its thread's call. Thread-safe.
 */
final class ReentrantHolds {
  private record Owner(Thread thread, DistributedLock.Mode mode, String lock) {}

  private final Map<Owner, SharedHold> holds = new ConcurrentHashMap<>();

  /** Enters this thread's hold again, or returns null if it has none. */
  @Nullable SharedHold reenter(DistributedLock.Mode mode, String lock) {
    SharedHold hold = holds.get(new Owner(Thread.currentThread(), mode, lock));
    if (hold != null) {
      hold.enter();
      return hold;
    }
    return mode == DistributedLock.Mode.READ ? reenter(DistributedLock.Mode.WRITE, lock) : null;
  }

  /** Enters a new grant. Its last exit releases it if {@code owned} is true. */
  SharedHold enter(DistributedLock.Mode mode, String lock, Hold granted, boolean owned) {
    var hold = new SharedHold(new Owner(Thread.currentThread(), mode, lock), granted, owned);
    holds.put(hold.owner, hold);
    hold.enter();
    return hold;
  }

  /** One grant. Only the owner thread changes its fields; futures only run the final release. */
  final class SharedHold {
    private final Owner owner;
    private final Hold handle;
    private final List<CompletableFuture<?>> results = new ArrayList<>();
    private final boolean owned;
    private int entries;

    private SharedHold(Owner owner, Hold handle, boolean owned) {
      this.owned = owned;
      this.owner = owner;
      this.handle = handle;
    }

    Hold handle() {
      return handle;
    }

    void check() {
      TokenScope.check(handle);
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
      if (!owned) {
        return;
      }
      var all = CompletableFuture.allOf(results.toArray(CompletableFuture<?>[]::new));
      if (all.isDone()) {
        handle.close();
      } else {
        var unused = all.thenCompose(ended -> handle.releaseAsync());
      }
    }
  }
}
