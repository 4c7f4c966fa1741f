package io.holdfast.spring;

import io.holdfast.kv.FencingToken;
import io.holdfast.spring.internal.method.TokenScope;

/** Gives a {@link DistributedLock} or {@link LeaderOnly} method its fencing token. */
public final class CurrentToken {
  private CurrentToken() {}

  /**
   * Returns the token of the innermost annotated method on this thread.
   *
   * @return the token to send with writes to the protected resource
   * @throws IllegalStateException if this thread is not running such a method
   */
  public static FencingToken get() {
    return TokenScope.current();
  }
}
