package io.holdfast.locks;

import io.holdfast.kv.FencingToken;
import io.holdfast.kv.HoldfastException;

/**
 * Thrown when an operation requires a lock that is no longer held. Another client may already hold
 * it.
 */
public final class LockLostException extends HoldfastException {
  private static final long serialVersionUID = 1;

  /** What became of the work that ran under the lock. */
  public enum Outcome {
    /**
     * The work did not start, or its transaction was rolled back. For a leader or a job, this says
     * nothing about earlier transactions.
     */
    NOT_COMMITTED,
    /**
     * The work had finished, with its commit, when the loss was noticed. Another holder may have
     * overlapped with it. A retry would apply it twice.
     */
    COMMITTED,
    /** The work failed, was cancelled or had committed only a part, or Holdfast did not run it. */
    UNKNOWN
  }

  private final String lock;
  private final FencingToken token;
  private final HoldState state;
  private final Outcome outcome;

  /**
   * Creates the exception.
   *
   * @param lock the lock name
   * @param token the token of the hold that ended
   * @param state the state in which the hold was found
   */
  public LockLostException(String lock, FencingToken token, HoldState state) {
    this(lock, token, state, Outcome.UNKNOWN);
  }

  /**
   * Creates the exception for work whose outcome is known.
   *
   * @param lock the lock name
   * @param token the token of the hold that ended
   * @param state the state in which the hold was found
   * @param outcome what became of the work
   */
  public LockLostException(String lock, FencingToken token, HoldState state, Outcome outcome) {
    this(lock, token, state, outcome, describe(outcome));
  }

  /**
   * Creates the exception with advice for the caller.
   *
   * @param lock the lock name
   * @param token the token of the hold that ended
   * @param state the state in which the hold was found
   * @param remedy what to do; it ends the message
   */
  public LockLostException(String lock, FencingToken token, HoldState state, String remedy) {
    this(lock, token, state, Outcome.UNKNOWN, "; " + remedy);
  }

  private LockLostException(
      String lock, FencingToken token, HoldState state, Outcome outcome, String suffix) {
    super("lock '" + lock + "' with token " + token + " is not held: " + describe(state) + suffix);
    this.outcome = outcome;
    this.lock = lock;
    this.token = token;
    this.state = state;
  }

  /** {@return the name of the lock} */
  public String lock() {
    return lock;
  }

  /** {@return the token of the hold that ended} */
  public FencingToken token() {
    return token;
  }

  /**
   * {@return the state of the hold: lost, released, or at risk if no renewal was confirmed in time}
   */
  public HoldState state() {
    return state;
  }

  /** {@return whether the work under the lock took effect} */
  public Outcome outcome() {
    return outcome;
  }

  private static String describe(Outcome outcome) {
    return switch (outcome) {
      case NOT_COMMITTED -> "; the work was not committed";
      case COMMITTED -> "; the work had already finished, so do not repeat it";
      case UNKNOWN -> "";
    };
  }

  private static String describe(HoldState state) {
    if (state instanceof HoldState.Lost lost) {
      return lost.reason().describe();
    }
    return state instanceof HoldState.Released
        ? "it was released by its holder"
        : "no renewal has confirmed it in time";
  }
}
