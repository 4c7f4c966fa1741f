package io.holdfast.locks;

import io.holdfast.kv.FencingToken;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * A hold on all mutexes of a {@link MultiLock}. It is lost as soon as one of them is lost. The
 * others are then released on close or after the safety margin, which gives the holder time to
 * stop. Thread-safe.
 */
public interface MultiHold extends AutoCloseable {
  /**
   * Returns the fencing tokens. Each is valid only for the resource that its mutex protects.
   *
   * @return the tokens by name, in the order of {@link MultiLock#names}
   */
  Map<String, FencingToken> tokens();

  /**
   * Returns the fencing token of one mutex.
   *
   * @param name the mutex name
   * @return its token
   * @throws io.holdfast.kv.InvalidArgumentException if the mutex is not part of this hold
   */
  FencingToken token(String name);

  /** {@return whether all mutexes are held, as defined by {@link Hold#held}} */
  boolean held();

  /**
   * {@return how long all mutexes remain held without a further renewal, or zero if any is not
   * held}
   */
  Duration safeFor();

  /**
   * Registers a listener for the first loss of any mutex; see {@link Hold#onLost}.
   *
   * @param listener receives the reason for the loss
   */
  void onLost(Consumer<LossReason> listener);

  /** {@return a stage that completes when any mutex is lost, and never if they are released} */
  CompletionStage<LossReason> lost();

  /**
   * Releases all mutexes and waits until the store confirms it or the lease ends.
   *
   * @return {@link ReleaseOutcome#LOST} if any was lost, otherwise {@link
   *     ReleaseOutcome#HANDED_OVER} if any was granted to a waiter, otherwise {@link
   *     ReleaseOutcome#RELEASED}
   * @throws InterruptedException if interrupted while waiting; the release continues in the
   *     background
   */
  ReleaseOutcome release() throws InterruptedException;

  /**
   * Releases all mutexes asynchronously. {@link #held} is false when this method returns.
   *
   * @return a future with the result of {@link #release}
   */
  CompletableFuture<ReleaseOutcome> releaseAsync();

  /** Releases all mutexes; see {@link Hold#close}. */
  @Override
  void close();
}
