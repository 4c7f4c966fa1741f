package io.holdfast.locks;

import io.holdfast.kv.FencingToken;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.internal.Durations;
import io.holdfast.kv.internal.text.DurationText;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * A granted lock or permit. Once released or lost, it is never held again. Thread-safe.
 *
 * <p>With the Spring Boot starter, a mutex or a write lock that is released inside a transaction
 * that can write stays held until that transaction ends. The release returns at once. Until then,
 * the same thread or reactive pipeline can acquire the lock again, and receives the same hold.
 *
 * <p>Each listener receives its calls one at a time and in order, on the scheduler's threads, with
 * no internal lock held. Different listeners can run concurrently, so one that blocks delays no
 * other. Exceptions from listeners are logged.
 */
public interface Hold extends AutoCloseable {
  /** {@return the name of the lock} */
  String name();

  /**
   * Returns the fencing token. Send it with every request to the protected resource; {@link
   * io.holdfast.locks.fencing} has helpers that reject stale tokens.
   *
   * @return a token greater than that of every earlier grant of this lock
   */
  FencingToken token();

  /**
   * Checks locally whether the lock is still held. This reads the clock, so it returns false after
   * the lease deadline even if no timer has run. A machine suspend or a step of the wall clock
   * counts against the deadline; if it exceeds the time left, this returns false until a renewal is
   * confirmed.
   *
   * @return whether the lock is held, as far as this process knows
   */
  boolean held();

  /**
   * {@return how long the lock remains held without a further renewal, or zero if it is not held}
   */
  Duration safeFor();

  /**
   * Returns {@link #safeFor} as a wall-clock time, for display. Each renewal extends it. Do not
   * base decisions on it: wall clocks jump and differ between machines.
   *
   * @return the local deadline, or the current time if the lock is not held
   */
  Instant safeUntil();

  /**
   * Limits a request timeout so that the request does not outlast the hold. The result is never
   * zero, which many APIs treat as unlimited.
   *
   * @param timeout the desired timeout, positive
   * @return the lesser of {@code timeout} and {@link #safeFor}, the latter truncated to
   *     milliseconds
   * @throws LockLostException if less than a millisecond remains
   * @throws InvalidArgumentException if {@code timeout} is not positive
   */
  default Duration limitTimeout(Duration timeout) {
    if (timeout.isNegative() || timeout.isZero()) {
      throw new InvalidArgumentException(
          "timeout under lock '" + name() + "' must be positive, got " + DurationText.of(timeout));
    }
    var safe = Duration.ofMillis(safeFor().toMillis());
    if (safe.isZero()) {
      throw new LockLostException(name(), token(), state());
    }
    return Durations.min(timeout, safe);
  }

  /**
   * Waits until the lock is safely held for the given time, renewing the lease immediately if
   * necessary. Returns or throws by the local lease deadline.
   *
   * @param duration the required remaining time
   * @throws LockLostException if the lock is not held
   * @throws InvalidArgumentException if {@code duration} exceeds half of the time that a renewal
   *     provides, or the remaining maximum hold time
   * @throws InterruptedException if interrupted while waiting
   */
  void ensureHeldFor(Duration duration) throws InterruptedException;

  /**
   * Ensures asynchronously that the lock is held for the given time.
   *
   * @param duration the required remaining time
   * @return a future that fails with {@link LockLostException} if the lock is not held, or with
   *     {@link InvalidArgumentException} if {@code duration} exceeds the remaining maximum hold
   *     time
   * @throws InvalidArgumentException if {@code duration} exceeds half of the time that a renewal
   *     provides
   */
  CompletableFuture<Void> ensureHeldForAsync(Duration duration);

  /** {@return the current state: held, at risk, released or lost} */
  HoldState state();

  /**
   * Returns the details of a loss. They are available before listeners are notified, which may be
   * shortly after {@link #held} becomes false.
   *
   * @return the details, or empty if the hold is active or was released
   */
  Optional<LossRecord> loss();

  /**
   * Registers a listener that is called once when the hold is lost, or immediately if it is already
   * lost. It is not called after a release.
   *
   * @param listener receives the reason for the loss
   */
  void onLost(Consumer<LossReason> listener);

  /**
   * Registers a listener for state changes.
   *
   * @param listener receives the current state and then each change, in order
   */
  void onState(Consumer<HoldState> listener);

  /** {@return a stage that completes when the hold is lost, and never if it is released} */
  CompletionStage<LossReason> lost();

  /**
   * Releases the hold and waits until the store confirms it or the lease ends.
   *
   * @return the outcome; repeated calls return the first outcome
   * @throws InterruptedException if interrupted while waiting; the release continues in the
   *     background
   */
  ReleaseOutcome release() throws InterruptedException;

  /**
   * Releases the hold asynchronously. {@link #held} is false when this method returns.
   *
   * @return a future with the outcome
   */
  CompletableFuture<ReleaseOutcome> releaseAsync();

  /**
   * Releases the hold and waits at most {@link LocksOptions#closeTimeout} for confirmation; the
   * release then continues in the background. Idempotent. Does not throw if the lock was lost. It
   * waits even on an interrupted thread, whose interrupt status stays set.
   */
  @Override
  void close();
}
