package io.holdfast.spring.internal.method;

import io.holdfast.kv.Waiting;
import io.holdfast.locks.Hold;
import io.holdfast.locks.LockLostException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Runs asynchronous work under a grant, and releases it however the work or its caller ends. */
final class AsyncCall {
  private AsyncCall() {}

  /** The task must report a failure through its stage. */
  static <T> CompletableFuture<T> run(
      CompletableFuture<? extends Hold> grant, Function<Hold, CompletionStage<T>> task) {
    var result = new CompletableFuture<T>();
    var unusedWithdrawal = result.whenComplete((value, error) -> grant.cancel(false));
    var unused =
        grant.whenComplete(
            (hold, error) -> {
              if (error != null) {
                result.completeExceptionally(Waiting.causeOf(error));
              } else if (result.isDone()) {
                var unusedRelease = hold.releaseAsync();
              } else {
                follow(task.apply(hold), hold, result);
              }
            });
    return result;
  }

  private static <T> void follow(CompletionStage<T> work, Hold hold, CompletableFuture<T> result) {
    var unused =
        work.whenComplete(
            (value, error) -> {
              Throwable failure =
                  hold.held()
                      ? error
                      : new LockLostException(hold.name(), hold.token(), hold.state());
              var unusedRelease =
                  hold.releaseAsync()
                      .whenComplete(
                          (outcome, rejection) -> {
                            if (failure == null) {
                              result.complete(value);
                            } else {
                              result.completeExceptionally(Waiting.causeOf(failure));
                            }
                          });
            });
    var unusedCancel =
        result.whenComplete((value, error) -> work.toCompletableFuture().cancel(true));
    hold.onLost(reason -> work.toCompletableFuture().cancel(true));
  }
}
