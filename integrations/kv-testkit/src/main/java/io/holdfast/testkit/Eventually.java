package io.holdfast.testkit;

import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;

/** Bounded real-time waits, for tests that cannot use virtual time. */
public final class Eventually {
  private static final long SHORTEST = TimeUnit.MILLISECONDS.toNanos(1);
  private static final long LONGEST = TimeUnit.MILLISECONDS.toNanos(100);

  private Eventually() {}

  /**
   * Waits for a stage and returns its result.
   *
   * @throws RuntimeException if the stage fails with it
   * @throws AssertionError if it does not complete within {@code bound}
   */
  public static <T> T within(Duration bound, CompletionStage<T> stage) {
    try {
      return stage.toCompletableFuture().get(bound.toNanos(), TimeUnit.NANOSECONDS);
    } catch (ExecutionException e) {
      if (e.getCause() instanceof RuntimeException failure) {
        throw failure;
      }
      throw new AssertionError("failed with a checked exception or an error", e.getCause());
    } catch (TimeoutException e) {
      throw new AssertionError("did not complete within " + bound, e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError("interrupted", e);
    }
  }

  /** A condition to poll. */
  @FunctionalInterface
  public interface Condition {
    /** Returns whether the condition is true now. */
    boolean holds() throws Exception;
  }

  /**
   * Polls until a condition is true. To leave the processor free, it sleeps three times as long as
   * a check takes, between 1 and 100 ms.
   *
   * @param what describes the condition in the failure message
   * @throws AssertionError if it is not true within {@code bound}
   * @throws Exception if the check throws
   */
  public static void until(Duration bound, String what, Condition condition) throws Exception {
    long deadline = System.nanoTime() + bound.toNanos();
    for (long began = System.nanoTime(); !condition.holds(); began = System.nanoTime()) {
      long now = System.nanoTime();
      if (now - deadline > 0) {
        throw new AssertionError("not within " + bound + ": " + what);
      }
      LockSupport.parkNanos(Math.min(Math.max(3 * (now - began), SHORTEST), LONGEST));
    }
  }

  /** An operation that may fail temporarily. */
  @FunctionalInterface
  public interface Step<T> {
    /** Runs the operation. */
    T run() throws Exception;
  }

  /**
   * Retries an operation every 5 ms while it throws {@code notYet}, and returns its result.
   *
   * @throws AssertionError if it still fails after {@code bound}
   * @throws Exception if it throws any other exception
   */
  public static <T> T once(Duration bound, Class<? extends Exception> notYet, Step<T> step)
      throws Exception {
    long deadline = System.nanoTime() + bound.toNanos();
    while (true) {
      try {
        return step.run();
      } catch (Exception refused) {
        if (!notYet.isInstance(refused)) {
          throw refused;
        }
        if (System.nanoTime() - deadline > 0) {
          throw new AssertionError("still refused after " + bound, refused);
        }
        TimeUnit.MILLISECONDS.sleep(5);
      }
    }
  }

  /** Sleeps for the given time. */
  public static void pass(Duration time) {
    try {
      // The latch is never counted down; only its timeout is used.
      if (new CountDownLatch(1).await(time.toNanos(), TimeUnit.NANOSECONDS)) {
        throw new AssertionError("the sleep ended early");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError("interrupted", e);
    }
  }
}
