package io.holdfast.kv.internal.engine.store;

import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.IndeterminateException;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.internal.LostCalls;
import io.holdfast.kv.time.Scheduler;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Adds timeouts to the log's futures and moves their completion off the apply thread. Thread-safe.
 *
 * <p>Completed futures need neither. Pending ones share a timer: all have the same timeout, so
 * {@link #sweep} checks them in FIFO order.
 */
final class Requests {
  private static final int SWEEPS_PER_TIMEOUT = 20;

  private final Scheduler scheduler;
  private final Executor callbacks;
  private final Duration timeout;
  private final Duration sweepInterval;
  private final LostCalls lost;
  private final Queue<Waiter> waiters = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean sweeping = new AtomicBoolean();

  Requests(Scheduler scheduler, Executor callbacks, Duration timeout) {
    this.scheduler = scheduler;
    this.callbacks = callbacks;
    this.timeout = timeout;
    this.lost = new LostCalls(callbacks, timeout);
    this.sweepInterval = timeout.dividedBy(SWEEPS_PER_TIMEOUT);
  }

  /** Maps the result of {@code source}, propagating failures without wrapping them. */
  static <A, T> CompletableFuture<T> map(CompletionStage<A> source, Function<A, T> translation) {
    var answer = new CompletableFuture<T>();
    source.whenComplete((value, failure) -> settle(answer, value, failure, translation));
    return answer;
  }

  /** Fails {@code answer} with {@code onTimeout} if it does not complete within the timeout. */
  <T> CompletableFuture<T> withTimeout(
      CompletableFuture<T> answer, Supplier<HoldfastException> onTimeout) {
    if (!answer.isDone()) {
      waiters.add(new Waiter(scheduler.clock().nanos() + timeout.toNanos(), answer, onTimeout));
      startSweeping();
    }
    return answer;
  }

  /**
   * Returns a future that completes on a callback thread, or {@code answer} itself if already done.
   */
  <T> CompletableFuture<T> onCallbacks(CompletableFuture<T> answer) {
    if (answer.isDone()) {
      return answer;
    }
    var delivery = new Delivery<>(answer);
    lost.add(delivery, 2);
    CompletionStage<T> inward = answer;
    inward.whenComplete(
        (value, failure) -> callbacks.execute(() -> delivery.complete(value, failure)));
    return delivery.result;
  }

  /** An answer on its way to a callback thread. */
  private final class Delivery<T> extends LostCalls.Watched {
    final CompletableFuture<T> result = new CompletableFuture<>();
    private final CompletableFuture<T> answer;

    Delivery(CompletableFuture<T> answer) {
      this.answer = answer;
    }

    void complete(T value, @Nullable Throwable failure) {
      settle(result, value, failure, Function.identity());
      lost.remove(this);
    }

    @Override
    protected void abandon() {
      answer.completeExceptionally(
          new IndeterminateException(
              "the store's reply was lost in this process, which may have run out of memory; read"
                  + " the current state before retrying"));
      try {
        complete(answer.join(), null);
      } catch (CompletionException e) {
        result.completeExceptionally(Waiting.causeOf(e));
      }
    }
  }

  /** Ends the requests whose timer or answer an error has swallowed. Call once a second. */
  void recover() {
    expire();
    lost.sweep();
  }

  Duration timeout() {
    return timeout;
  }

  private static <A, T> void settle(
      CompletableFuture<T> answer,
      A value,
      @Nullable Throwable failure,
      Function<A, T> translation) {
    if (failure != null) {
      answer.completeExceptionally(Waiting.causeOf(failure));
      return;
    }
    T translated;
    try {
      translated = translation.apply(value);
    } catch (RuntimeException e) {
      answer.completeExceptionally(e);
      return;
    }
    answer.complete(translated);
  }

  private void startSweeping() {
    if (sweeping.compareAndSet(false, true)) {
      scheduler.schedule(sweepInterval, this::sweep);
    }
  }

  private void expire() {
    long now = scheduler.clock().nanos();
    for (Waiter oldest = waiters.peek();
        oldest != null && oldest.isExpired(now);
        oldest = waiters.peek()) {

      if (!oldest.answer().isDone()) {
        oldest.answer().completeExceptionally(oldest.onTimeout().get());
      }
      // Last, because the step above can fail.
      waiters.remove(oldest);
    }
  }

  private void sweep() {
    expire();
    if (!waiters.isEmpty()) {
      scheduler.schedule(sweepInterval, this::sweep);
      return;
    }
    sweeping.set(false);
    if (!waiters.isEmpty()) {
      startSweeping();
    }
  }

  /** A pending request with a deadline on the monotonic clock. */
  private record Waiter(
      long deadlineNanos, CompletableFuture<?> answer, Supplier<HoldfastException> onTimeout) {
    boolean isExpired(long nowNanos) {
      return answer.isDone() || nowNanos - deadlineNanos >= 0;
    }
  }
}
