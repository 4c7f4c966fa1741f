package io.holdfast.locks.internal.mutex;

import io.holdfast.locks.MultiHold;
import io.holdfast.locks.internal.hold.Acquirer;
import io.holdfast.locks.internal.hold.AwaitedGrant;
import io.holdfast.locks.internal.hold.CallerTransactions;
import io.holdfast.locks.internal.hold.DeferredRelease;
import io.holdfast.locks.internal.hold.HeldLock;
import io.holdfast.locks.internal.hold.HoldRegistry;
import io.holdfast.locks.internal.hold.HoldTimes;
import io.holdfast.locks.internal.protocol.LockKeys;
import io.holdfast.locks.internal.protocol.Requester;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One call of a multi-lock. It takes back the mutexes that the caller's transaction keeps, and
 * requests only the others from the store.
 *
 * @param <T> the result type: a hold, or an optional one
 */
final class MultiCall<T> {
  /** Starts the request in one of the ways that {@link Acquirer} offers. */
  interface Start<T> extends BiFunction<Acquirer<MultiHold>, MultiRequest, CompletableFuture<T>> {}

  private final HoldRegistry registry;
  private final List<HeldLock> retaken = new ArrayList<>();
  private boolean ended;
  private final CompletableFuture<T> result;

  MultiCall(
      HoldRegistry registry,
      List<LockKeys> locks,
      Requester requester,
      Duration timeout,
      Function<MultiHold, T> wrap,
      Start<T> start) {
    this.registry = registry;
    try {
      List<LockKeys> missing = retake(locks, requester);
      this.result =
          missing.isEmpty()
              ? CompletableFuture.completedFuture(
                  wrap.apply(HeldLocks.of(registry.session(), retaken)))
              : request(
                  new MultiRequest(registry, missing, Acquirer.queues(timeout), requester), start);
    } catch (RuntimeException e) {
      end(null);
      throw e;
    }
    var _ = result.whenComplete((granted, error) -> end(granted));
  }

  /** Returns the locks that it has not taken back. */
  private List<LockKeys> retake(List<LockKeys> locks, Requester requester) {
    var missing = new ArrayList<LockKeys>();
    CallerTransactions caller = DeferredRelease.transactions(registry);
    for (LockKeys keys : locks) {
      DeferredRelease kept = DeferredRelease.find(registry, keys.lock(), requester);
      // One check covers all the new locks.
      if (kept != null || missing.isEmpty()) {
        caller.beforeLock(keys.name(), kept);
      }
      if (kept != null && kept.tryRetake(HoldTimes.ANY, caller.ofThread())) {
        retaken.add(kept.hold());
      } else {
        missing.add(keys);
      }
    }
    return missing;
  }

  private CompletableFuture<T> request(MultiRequest request, Start<T> start) {
    Acquirer<MultiHold> rest = request.acquirer();
    return start.apply(
        retaken.isEmpty()
            ? rest
            : new Acquirer<>(registry, rest.view().andThen(this::combine), rest.releaseUnclaimed()),
        request);
  }

  private MultiHold combine(MultiHold granted) {
    var all = Stream.concat(retaken.stream(), ((HeldLocks) granted).holds().stream());
    return HeldLocks.of(registry.session(), all.toList());
  }

  private static @Nullable HeldLocks holdIn(@Nullable Object result) {
    return (HeldLocks) (result instanceof Optional<?> tried ? tried.orElse(null) : result);
  }

  private static void releaseUnclaimed(Object result) {
    HeldLocks held = holdIn(result);
    if (held != null) {
      var _ = held.releaseAsync();
    }
  }

  /** Without a hold, returns the mutexes to the transaction. Blocks a second caller until then. */
  private synchronized void end(@Nullable T granted) {
    if (!ended && holdIn(granted) == null) {
      retaken.forEach(HeldLock::releaseUnclaimed);
    }
    ended = true;
  }

  T await() throws InterruptedException {
    T granted;
    try {
      granted = Acquirer.await(result, MultiCall::releaseUnclaimed);
    } finally {
      if (result.isDone()) {
        end(result.isCompletedExceptionally() ? null : result.join());
      }
    }
    enter(granted);
    return granted;
  }

  CompletableFuture<T> future() {
    return AwaitedGrant.of(registry, result, MultiCall::enter, MultiCall::releaseUnclaimed);
  }

  private static void enter(@Nullable Object result) {
    HeldLocks held = holdIn(result);
    if (held != null) {
      held.holds().get(0).deferred().entered(held.holds());
    }
  }
}
