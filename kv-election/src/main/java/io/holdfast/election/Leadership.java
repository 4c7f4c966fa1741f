package io.holdfast.election;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.FencingToken;
import io.holdfast.kv.Waiting;
import io.holdfast.locks.GuardedBucket;
import io.holdfast.locks.HoldState;
import io.holdfast.locks.LossReason;
import io.holdfast.locks.ReleaseOutcome;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * One term as leader, from election to resignation or loss. A term that has ended never resumes.
 * Thread-safe.
 */
public interface Leadership extends AutoCloseable {
  /** {@return the name of the election} */
  String election();

  /** {@return the fencing token of this term, which is greater than that of every earlier term} */
  FencingToken epoch();

  /**
   * Checks locally whether this process still leads; see {@link io.holdfast.locks.Hold#held}.
   * Becomes false as soon as a {@link Candidacy} gives up the term, before its listener is called.
   *
   * @return whether this process is the leader, as far as it knows
   */
  boolean isLeader();

  /**
   * Checks locally that no successor can have been elected. Unlike {@link #isLeader}, this stays
   * true while a {@link Candidacy} waits for the term's work to finish, so that work may commit.
   *
   * @return whether this term still excludes other leaders, as far as this process knows
   */
  default boolean isExclusive() {
    return isLeader();
  }

  /** {@return how long this process remains leader without a further lease renewal} */
  Duration safeFor();

  /**
   * Returns a view whose transactions commit only while the store records this term's leader.
   *
   * @param bucket the election bucket
   * @return the guarded view
   */
  GuardedBucket guard(Bucket bucket);

  /** {@return the state of the term: held, at risk, released or lost} */
  HoldState state();

  /**
   * Registers a listener that is called once when leadership is lost, or immediately if it is
   * already lost. It is not called after {@link #resign}.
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

  /**
   * Publishes a new value to observers, without changing the epoch.
   *
   * @param value the new value
   * @return a future that completes when it is stored; fails with {@code LockLostException} if the
   *     term has ended
   */
  CompletableFuture<Void> proclaimAsync(Bytes value);

  /**
   * Calls {@link #proclaimAsync} and waits for the result.
   *
   * @param value the new value
   * @throws InterruptedException if interrupted while waiting
   */
  default void proclaim(Bytes value) throws InterruptedException {
    Waiting.on(proclaimAsync(value));
  }

  /**
   * Resigns. If a candidate is waiting, the same write elects it.
   *
   * @return a future with the outcome
   */
  CompletableFuture<ReleaseOutcome> resignAsync();

  /**
   * Resigns and waits for the store's confirmation.
   *
   * @return the outcome
   * @throws InterruptedException if interrupted while waiting
   */
  ReleaseOutcome resign() throws InterruptedException;

  /** Resigns without throwing, waiting a bounded time. */
  @Override
  void close();
}
