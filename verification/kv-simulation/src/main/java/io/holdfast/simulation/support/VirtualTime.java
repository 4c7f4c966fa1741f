package io.holdfast.simulation.support;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.testkit.simulation.VirtualScheduler;
import java.time.Duration;
import java.util.concurrent.CompletionStage;

/** Waits for results in virtual time. */
public final class VirtualTime {
  private VirtualTime() {}

  /**
   * Runs {@code time} until the stage completes, and joins it. Fails the test after the timeout.
   */
  public static <T> T await(VirtualScheduler time, CompletionStage<T> stage, Duration timeout) {
    var future = stage.toCompletableFuture();
    assertTrue(
        time.runUntil(future::isDone, timeout),
        () -> "not done within " + timeout + " of virtual time");
    return future.join();
  }
}
