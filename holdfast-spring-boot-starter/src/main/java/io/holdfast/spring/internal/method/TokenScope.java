package io.holdfast.spring.internal.method;

import io.holdfast.kv.FencingToken;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;

/** Binds a fencing token to the thread of an intercepted call. */
public final class TokenScope {
  private static final ThreadLocal<FencingToken> CURRENT = new ThreadLocal<>();

  private TokenScope() {}

  public static FencingToken current() {
    FencingToken token = CURRENT.get();
    if (token == null) {
      throw new IllegalStateException(
          "this thread is not running a @DistributedLock or @LeaderOnly method: call the method"
              + " from another bean, and pass the token to other threads yourself");
    }
    return token;
  }

  static @Nullable Object proceed(MethodInvocation call, FencingToken token) throws Throwable {
    FencingToken outer = CURRENT.get();
    CURRENT.set(token);
    try {
      return call.proceed();
    } finally {
      if (outer == null) {
        CURRENT.remove();
      } else {
        CURRENT.set(outer);
      }
    }
  }
}
