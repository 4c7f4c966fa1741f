package io.holdfast.locks.fencing;

import io.holdfast.kv.FencingToken;
import io.holdfast.kv.HoldfastException;

/**
 * Thrown when a resource has already seen a newer fencing token, which means that the lock was
 * granted again, or that the resource has a token from another store or bucket. The operation had
 * no effect, and the token will never be accepted.
 */
public final class StaleTokenException extends HoldfastException {
  private static final long serialVersionUID = 1;
  private static final String FENCE_ROW = "holdfast_fence ";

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
            + ": "
            + explain(resource, token, newest));
    this.resource = resource;
    this.token = token;
    this.newest = newest;
  }

  private static String explain(String resource, FencingToken token, FencingToken newest) {
    if (token.incarnation() == newest.incarnation()) {
      return "the lock was granted to another holder; acquire it again and retry. If several locks or"
          + " jobs fence this resource, give each a resource of its own, or run the jobs with"
          + " JobOptions.onLeader() or holdfast.jobs.spread=false";
    }
    String remove =
        resource.startsWith(FENCE_ROW)
            ? "run DELETE FROM holdfast_fence WHERE resource = '%s'"
                .formatted(resource.substring(FENCE_ROW.length()).replace("'", "''"))
            : "clear the stored token";
    return "that token is from another store or bucket, or from after a restore. Acquire the lock"
        + " again and retry. If that fails too, as with data that was copied from another"
        + " environment, make sure that no client of the other store still writes here, and then "
        + remove;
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
