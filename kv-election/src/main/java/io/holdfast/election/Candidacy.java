package io.holdfast.election;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A candidate that campaigns again after each term until it is closed. Thread-safe.
 *
 * <p>When it gives up a term, {@link Leadership#isLeader} becomes false first, then {@link
 * TermListener#onRevoked} is called, and only after that returns can the next candidate be elected.
 *
 * <p>{@link #resign} and {@link #pause} wait for the listener, so they throw {@link
 * IllegalStateException} if the listener calls them. Use the asynchronous variants there.
 */
public interface Candidacy extends AutoCloseable {
  /** {@return the name of the election} */
  String election();

  /** {@return the current state} */
  CandidacyState state();

  /** {@return the current term, or empty if this candidate is not leading} */
  Optional<Leadership> term();

  /**
   * Gives up the current term, if any, and rejoins the end of the queue.
   *
   * @return a future that completes when leadership is released
   */
  CompletableFuture<Void> resignAsync();

  /**
   * Calls {@link #resignAsync} and waits for the result.
   *
   * @throws InterruptedException if interrupted while waiting
   */
  void resign() throws InterruptedException;

  /**
   * Transfers leadership to a chosen candidate, ahead of earlier ones. The term continues if that
   * candidate is not waiting.
   *
   * @param candidate the candidate's {@linkplain io.holdfast.locks.LocksOptions#owner owner label}
   * @return a future with whether that candidate was elected; if the store is unreachable, it fails
   *     with {@link io.holdfast.kv.UnavailableException} and the term continues
   */
  CompletableFuture<Boolean> resignToAsync(String candidate);

  /**
   * Gives up the current term, if any, and stops campaigning until {@link #resume}. Has no effect
   * after {@link #close}.
   *
   * @return a future that completes when leadership is released
   */
  CompletableFuture<Void> pauseAsync();

  /**
   * Calls {@link #pauseAsync} and waits for the result.
   *
   * @throws InterruptedException if interrupted while waiting
   */
  void pause() throws InterruptedException;

  /** Resumes campaigning. Has no effect unless the candidacy is paused. */
  void resume();

  /**
   * Gives up the current term, if any, and stops campaigning permanently.
   *
   * @return a future that completes when leadership is released
   */
  CompletableFuture<Void> closeAsync();

  /**
   * Closes the candidacy, waiting at most {@link io.holdfast.locks.LocksOptions#closeTimeout}. Does
   * not wait if called by its own listener. Idempotent.
   */
  @Override
  void close();
}
