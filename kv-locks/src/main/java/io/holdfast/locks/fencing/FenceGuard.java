package io.holdfast.locks.fencing;

import io.holdfast.kv.FencingToken;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Protects an in-process resource by rejecting tokens lower than the highest seen. The state is not
 * persistent, so any token is accepted after a restart. Thread-safe.
 */
public final class FenceGuard {
  private final String resource;
  private final AtomicReference<FencingToken> newest =
      new AtomicReference<>(new FencingToken(0, 0));

  /** Serializes sections. */
  private final ReentrantLock section = new ReentrantLock();

  /**
   * Creates a guard that has seen no token.
   *
   * @param resource the resource name, for error messages
   */
  public FenceGuard(String resource) {
    this.resource = resource;
  }

  /**
   * An action that runs atomically with the token check.
   *
   * @param <T> the result type
   * @param <X> the exception type
   */
  @FunctionalInterface
  public interface Section<T extends @Nullable Object, X extends Exception> {
    /**
     * Runs the action.
     *
     * @return the result
     * @throws X if the action fails
     */
    T run() throws X;
  }

  /**
   * Checks and records a token without blocking. A newer holder can still overtake the caller
   * afterwards, so use this to reject early or announce a holder, and use {@link #call} to write.
   *
   * @param token the caller's token
   * @throws StaleTokenException if a higher token was seen
   */
  public void admit(FencingToken token) {
    var seen = newest.accumulateAndGet(token, FenceGuard::later);
    if (seen.isAfter(token)) {
      throw new StaleTokenException(resource, token, seen);
    }
  }

  /**
   * Checks a token and runs an action, excluding other calls of this method. An older holder
   * therefore never writes after a newer one. Keep actions short.
   *
   * @param <T> the result type
   * @param <X> the action's exception type
   * @param token the caller's token
   * @param work the action
   * @return the action's result
   * @throws X if the action throws it
   * @throws StaleTokenException if a higher token was seen; the action does not run
   * @throws InterruptedException if interrupted while waiting; the action does not run
   */
  public <T extends @Nullable Object, X extends Exception> T call(
      FencingToken token, Section<T, X> work) throws X, InterruptedException {
    section.lockInterruptibly();
    try {
      admit(token);
      return work.run();
    } finally {
      section.unlock();
    }
  }

  /** {@return the highest token seen, or {@code 0.0} if there was none} */
  public FencingToken newest() {
    return Objects.requireNonNull(newest.get());
  }

  private static FencingToken later(FencingToken one, FencingToken other) {
    return other.isAfter(one) ? other : one;
  }
}
