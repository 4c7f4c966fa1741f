package io.holdfast.kv;

import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;

/** Blocks on asynchronous results and unwraps their exceptions. */
public final class Waiting {
  private Waiting() {}

  /**
   * Waits for a stage to complete.
   *
   * @param <T> the result type
   * @param stage the stage
   * @return its result
   * @throws HoldfastException the original failure, with the caller's stack trace attached as a
   *     suppressed exception
   * @throws InterruptedException if interrupted while waiting
   */
  public static <T> T on(CompletionStage<T> stage) throws InterruptedException {
    try {
      return stage.toCompletableFuture().get();
    } catch (ExecutionException e) {
      throw rethrown(e.getCause() == null ? e : e.getCause());
    }
  }

  /**
   * Removes {@link CompletionException} wrappers.
   *
   * @param failure the exception of a failed stage
   * @return the underlying failure
   */
  public static Throwable causeOf(Throwable failure) {
    Throwable cause = failure;
    while (cause instanceof CompletionException && cause.getCause() != null) {
      cause = cause.getCause();
    }
    return cause;
  }

  private static RuntimeException rethrown(Throwable failure) {
    if (failure instanceof HoldfastException known) {
      known.addSuppressed(new CallerTrace());
      return known;
    }
    if (failure instanceof Error error) {
      throw error;
    }
    return failure instanceof RuntimeException known ? known : new IllegalStateException(failure);
  }

  /** Records the stack trace of the blocked caller. */
  private static final class CallerTrace extends RuntimeException {
    private static final long serialVersionUID = 1;

    CallerTrace() {
      super("stack trace of the waiting caller");
    }
  }
}
