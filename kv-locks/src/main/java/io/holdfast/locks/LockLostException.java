package io.holdfast.locks;

import io.holdfast.kv.FencingToken;
import io.holdfast.kv.HoldfastException;

/**
 * Thrown when an operation requires a lock that is no longer held. Another client may already hold
 * it.
 */
public final class LockLostException extends HoldfastException {
  private static final long serialVersionUID = 1;

  private final String lock;
  private final FencingToken token;
  private final HoldState state;

  /**
   * Creates the exception.
   *
   * @param lock the lock name
   * @param token the token of the hold that ended
   * @param state the state in which the hold was found
   */
  public LockLostException(String lock, FencingToken token, HoldState state) {
    super("lock '" + lock + "' with token " + token + " is not held: " + describe(state));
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

  private static String describe(HoldState state) {
    if (state instanceof HoldState.Lost lost) {
      return lost.reason().describe();
    }
    return state instanceof HoldState.Released
        ? "it was released by its holder"
        : "no renewal has confirmed it in time";
  }
}
