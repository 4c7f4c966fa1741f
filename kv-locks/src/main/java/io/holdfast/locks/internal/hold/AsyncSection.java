package io.holdfast.locks.internal.hold;

import io.holdfast.kv.Waiting;
import io.holdfast.kv.internal.Futures;
import io.holdfast.kv.internal.logging.Log;
import io.holdfast.locks.Hold;
import io.holdfast.locks.HoldState;
import io.holdfast.locks.LockLostException;
import io.holdfast.locks.LockLostException.Outcome;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs an asynchronous task under a hold that it owns from the grant to the release. Thread-safe:
 * its only state is in futures.
 *
 * @param <H> the handle type
 * @param <T> the result type
 */
public final class AsyncSection<H extends Hold, T extends @Nullable Object> {
  private static final Log log = Log.of(AsyncSection.class);

  private final Function<? super H, ? extends CompletionStage<T>> task;
  private final CompletableFuture<T> result = new CompletableFuture<>();

  private AsyncSection(Function<? super H, ? extends CompletionStage<T>> task) {
    this.task = Objects.requireNonNull(task, "task");
  }

  /** See {@link io.holdfast.locks.Mutex#whileHeldAsync}. */
  public static <H extends Hold, T extends @Nullable Object> CompletableFuture<T> run(
      Supplier<CompletableFuture<H>> acquire,
      Function<? super H, ? extends CompletionStage<T>> task) {
    var section = new AsyncSection<H, T>(task);
    section.await(acquire.get());
    return section.result;
  }

  private void await(CompletableFuture<H> grant) {
    var unusedWithdrawal = result.whenComplete((value, error) -> grant.cancel(false));
    var _ =
        grant.whenComplete((held, error) -> {
          if (error != null) {
            result.completeExceptionally(Waiting.causeOf(error));
          } else if (result.isDone()) {
            Acquirer.releaseUnclaimed(held);
          } else if (!HoldWork.of(held).tryBegin()) {
            result.completeExceptionally(HoldWork.of(held).notStarted());
            Acquirer.releaseUnclaimed(held);
          } else {
            enter(held);
          }
        });
  }

  private void enter(H held) {
    CompletionStage<T> stage = start(held);
    HoldWork.of(held).continueAsStage();
    var unusedRelease =
        Futures.printable(stage)
            .whenComplete((value, error) -> {
              var _ = HeldLock.whenCertain(held).thenRun(() -> exit(held, value, error));
            });
    // Cancelling a stage need not stop its work, so a caller that leaves must not cancel it.
    held.onLost(reason -> cancel(stage));
  }

  private CompletionStage<T> start(H held) {
    try {
      return Objects.requireNonNull(
          task.apply(held), () -> "the task under lock '" + held.name() + "' returned no stage");
    } catch (Throwable thrown) {
      return CompletableFuture.failedFuture(thrown);
    }
  }

  private static void cancel(CompletionStage<?> stage) {
    try {
      stage.toCompletableFuture().cancel(true);
    } catch (UnsupportedOperationException notCancellable) {
      log.debug("The task of a lost lock cannot be cancelled", notCancellable);
    }
  }

  private void exit(H held, T value, @Nullable Throwable error) {
    HoldWork.of(held).stageEnded(error);
    Throwable failure = failure(held, error == null ? null : Waiting.causeOf(error));
    // A rejected release is retried until the lease ends, and does not undo the task's work.
    var _ =
        held.releaseAsync()
            .whenComplete((outcome, rejection) -> Futures.settle(result, value, failure));
  }

  /** Does not count a hold that the task released as lost. */
  private static @Nullable Throwable failure(Hold held, @Nullable Throwable thrown) {
    if (held.held() || held.state() instanceof HoldState.Released) {
      return thrown;
    }
    var outcome = thrown == null ? Outcome.COMMITTED : Outcome.UNKNOWN;
    var lost = new LockLostException(held.name(), held.token(), held.state(), outcome);
    if (thrown != null && !(thrown instanceof CancellationException)) {
      lost.addSuppressed(thrown);
    }
    return lost;
  }
}
