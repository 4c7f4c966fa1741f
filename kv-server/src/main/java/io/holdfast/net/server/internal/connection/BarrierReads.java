package io.holdfast.net.server.internal.connection;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/** Runs short reads after a read barrier, for both the JetStream API and the wire extension. */
public final class BarrierReads {
  private BarrierReads() {}

  /**
   * Runs {@code read} inline if the barrier has completed. Otherwise runs it later on {@code
   * executor}, so that it never delays the apply thread.
   */
  public static <T> CompletableFuture<T> after(
      CompletableFuture<Void> barrier, Executor executor, Supplier<T> read) {
    return barrier.isDone()
        ? barrier.thenApply(passed -> read.get())
        : barrier.thenApplyAsync(passed -> read.get(), executor);
  }
}
