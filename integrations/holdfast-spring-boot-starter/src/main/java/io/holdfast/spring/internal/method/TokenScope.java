package io.holdfast.spring.internal.method;

import io.holdfast.kv.FencingToken;
import io.holdfast.locks.Hold;
import io.holdfast.locks.LockLostException;
import java.util.ArrayList;
import java.util.List;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.slf4j.MDC;
import org.springframework.aop.interceptor.ExposeInvocationInterceptor;

/** Binds a fencing token, and the hold behind it, to the thread of an intercepted call. */
public final class TokenScope {
  private static final String MDC_LOCK = "holdfast.lock";
  private static final String MDC_TOKEN = "holdfast.token";
  private static final ThreadLocal<TokenScope> CURRENT = new ThreadLocal<>();

  private final FencingToken token;
  private final @Nullable Hold hold;
  private final @Nullable TokenScope outer = CURRENT.get();
  private final @Nullable String loggedLock = MDC.get(MDC_LOCK);
  private final @Nullable String loggedToken = MDC.get(MDC_TOKEN);

  private TokenScope(FencingToken token, @Nullable Hold hold) {
    this.token = token;
    this.hold = hold;
  }

  public static TokenScope open(FencingToken token, @Nullable Hold hold) {
    var scope = new TokenScope(token, hold);
    CURRENT.set(scope);
    if (hold != null) {
      log(hold.name(), token.toString());
    }
    return scope;
  }

  public void close() {
    if (hold != null) {
      log(loggedLock, loggedToken);
    }
    if (outer == null) {
      CURRENT.remove();
    } else {
      CURRENT.set(outer);
    }
  }

  private static void log(@Nullable String lock, @Nullable String token) {
    if (lock == null || token == null) {
      MDC.remove(MDC_LOCK);
      MDC.remove(MDC_TOKEN);
    } else {
      MDC.put(MDC_LOCK, lock);
      MDC.put(MDC_TOKEN, token);
    }
  }

  public static FencingToken current() {
    TokenScope scope = CURRENT.get();
    if (scope == null) {
      throw new IllegalStateException(
          "this thread is not running a @DistributedLock or @LeaderOnly method: call the method"
              + " from another bean, and pass the token to other threads yourself");
    }
    return scope.token;
  }

  public static Hold hold() {
    List<Hold> holds = holds();
    if (holds.isEmpty()) {
      throw new IllegalStateException(
          "this thread is not running a @DistributedLock method: call the method from another bean");
    }
    return holds.get(0);
  }

  /** Returns the holds of the annotated methods on this thread, innermost first. */
  static List<Hold> holds() {
    var holds = new ArrayList<Hold>();
    for (TokenScope scope = CURRENT.get(); scope != null; scope = scope.outer) {
      if (scope.hold != null) {
        holds.add(scope.hold);
      }
    }
    return holds;
  }

  static void check(Hold hold) {
    if (!hold.held()) {
      throw new LockLostException(hold.name(), hold.token(), hold.state());
    }
  }

  static @Nullable Object proceed(MethodInvocation call, FencingToken token, @Nullable Hold hold)
      throws Throwable {
    var scope = open(token, hold);
    try {
      // Aspects find the call through a thread-local, which another thread lacks.
      return ExposeInvocationInterceptor.INSTANCE.invoke(call);
    } finally {
      scope.close();
    }
  }
}
