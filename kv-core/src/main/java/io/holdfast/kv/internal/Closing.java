package io.holdfast.kv.internal;

import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/** Steps that every client needs in order to end cleanly. */
public final class Closing {
  private Closing() {}

  /**
   * Starts a cleanup and waits for it, even on an interrupted thread: the caller may close the
   * store next, which would abort the cleanup. The interrupt status is restored afterwards.
   *
   * @param cleanup started with the interrupt status cleared, so that it can send requests
   */
  public static void await(Supplier<? extends Future<?>> cleanup, Duration timeout)
      throws ExecutionException, TimeoutException {
    boolean interrupted = Thread.interrupted();
    try {
      Future<?> done = cleanup.get();
      long timeoutNanos = TimeUnit.NANOSECONDS.convert(timeout);
      long startNanos = System.nanoTime();
      while (true) {
        try {
          done.get(timeoutNanos - (System.nanoTime() - startNanos), TimeUnit.NANOSECONDS);
          return;
        } catch (InterruptedException e) {
          interrupted = true;
        }
      }
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /** Opens a client, and runs {@code close} on what was created for it if that fails. */
  public static <T> T onFailure(Runnable close, Supplier<T> open) {
    try {
      return open.get();
    } catch (Throwable failure) {
      close.run();
      throw failure;
    }
  }
}
