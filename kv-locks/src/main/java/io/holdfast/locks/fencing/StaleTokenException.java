package io.holdfast.locks.fencing;

import io.holdfast.kv.FencingToken;
import io.holdfast.kv.HoldfastException;

/**
 * Thrown when a resource has already seen a newer fencing token, which means that the lock was
 * granted again. The operation had no effect, and the token will never be accepted.
 */
public final class StaleTokenException extends HoldfastException {
  private static final long serialVersionUID = 1;

  private final String resource;
  private final FencingToken token;
  private final FencingToken newest;

  /**
   * Creates the exception.
   *
   * @param resource the name of the resource
   * @param token the rejected token
   * @param newest the newest token that the resource has seen
   */
  public StaleTokenException(String resource, FencingToken token, FencingToken newest) {
    super(
        "'"
            + resource
            + "' refuses fencing token "
            + token
            + ", since it has seen "
            + newest
            + ": the lock was granted to another holder; acquire it again and retry");
    this.resource = resource;
    this.token = token;
    this.newest = newest;
  }

  /** {@return the name of the resource} */
  public String resource() {
    return resource;
  }

  /** {@return the rejected token} */
  public FencingToken token() {
    return token;
  }

  /** {@return the newest token that the resource has seen} */
  public FencingToken newest() {
    return newest;
  }
}
