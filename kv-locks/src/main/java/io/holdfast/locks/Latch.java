package io.holdfast.locks;

import io.holdfast.kv.Waiting;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * A distributed countdown latch. Thread-safe.
 *
 * <p>A latch has no owner or lease. It outlives its clients, and stays open at zero until it is
 * {@linkplain #delete deleted}. If a participant crashes, its replacement cannot know whether it
 * counted down, so use {@link #countDown(String)}, which counts each named part only once.
 *
 * <p>Operations fail with {@link io.holdfast.kv.InvalidArgumentException} if the latch was created
 * with a different count, and with {@link io.holdfast.kv.UnavailableException} if the store is
 * unreachable. Counting down is retried for one lease TTL and waiting until its timeout; other
 * calls are not retried.
 */
public interface Latch {
  /** The maximum initial count. */
  int MAX_COUNT = 1_000;

  /** {@return the name of the latch} */
  String name();

  /**
   * Reads the remaining count.
   *
   * @return a future with a number between zero and the initial count
   */
  CompletableFuture<Integer> countAsync();

  /**
   * Calls {@link #countAsync} and waits for the result.
   *
   * @return the remaining count
   * @throws InterruptedException if interrupted while waiting
   */
  default int count() throws InterruptedException {
    return Waiting.on(countAsync());
  }

  /**
   * Counts down for a named part, unless that part was already counted or the count is zero. It is
   * safe to retry after an {@link io.holdfast.kv.IndeterminateException}.
   *
   * @param part 1 to 100 UTF-8 bytes, such as {@code "shard-7"}
   * @return a future that completes when the part is counted
   * @throws io.holdfast.kv.InvalidArgumentException if {@code part} is empty or too long
   */
  CompletableFuture<Void> countDownAsync(String part);

  /**
   * Decrements the count once, even if the request is retried internally. After an {@link
   * io.holdfast.kv.IndeterminateException}, a second call may count twice; {@link
   * #countDownAsync(String)} avoids that.
   *
   * @return a future that completes when the count is decremented
   */
  CompletableFuture<Void> countDownAsync();

  /**
   * Calls {@link #countDownAsync(String)} and waits for the result.
   *
   * @param part the name of the finished part
   * @throws InterruptedException if interrupted while waiting; the operation continues
   */
  default void countDown(String part) throws InterruptedException {
    Waiting.on(countDownAsync(part));
  }

  /**
   * Calls {@link #countDownAsync()} and waits for the result.
   *
   * @throws InterruptedException if interrupted while waiting; the operation continues
   */
  default void countDown() throws InterruptedException {
    Waiting.on(countDownAsync());
  }

  /**
   * Waits until the count is zero.
   *
   * @param timeout the maximum time to wait; zero or less checks once
   * @return true if the count reached zero, false on timeout
   * @throws io.holdfast.kv.UnavailableException if the timeout expires while the store is
   *     unreachable, or the client is closed
   * @throws InterruptedException if interrupted while waiting
   */
  boolean await(Duration timeout) throws InterruptedException;

  /**
   * Waits asynchronously until the count is zero.
   *
   * @param timeout the maximum time to wait; zero or less checks once
   * @return a cancellable future with the result or exception of {@link #await}
   */
  CompletableFuture<Boolean> awaitAsync(Duration timeout);

  /**
   * Deletes the latch, which is otherwise stored forever. Its name then refers to a new latch, so
   * call this only after all participants have finished.
   *
   * @return a future that completes when the latch is deleted
   */
  CompletableFuture<Void> deleteAsync();

  /**
   * Calls {@link #deleteAsync} and waits for the result.
   *
   * @throws InterruptedException if interrupted while waiting
   */
  default void delete() throws InterruptedException {
    Waiting.on(deleteAsync());
  }
}
