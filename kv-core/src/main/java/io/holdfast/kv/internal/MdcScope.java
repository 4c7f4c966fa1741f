package io.holdfast.kv.internal;

import io.holdfast.kv.FencingToken;
import org.jspecify.annotations.Nullable;
import org.slf4j.MDC;

/**
 * Names the lock, job or partition of a thread, and its token, in the MDC until it is closed.
 * Confined to that thread.
 */
public final class MdcScope implements AutoCloseable {
  private static final String TOKEN = "holdfast.token";
  private static final ThreadLocal<@Nullable MdcScope> LAST_HOLD = new ThreadLocal<>();

  private final String key;
  private @Nullable String outerName;
  private @Nullable String outerToken = MDC.get(TOKEN);
  private boolean closed;

  /** Whether this scope is in its thread's list of holds, between the next two fields. */
  private boolean linked;

  private @Nullable MdcScope outer;
  private @Nullable MdcScope inner;

  /** Sets {@code holdfast.KIND} and {@code holdfast.token} for one block of code. */
  public MdcScope(String kind, String name, FencingToken token) {
    key = "holdfast." + kind;
    outerName = MDC.get(key);
    MDC.put(key, name);
    MDC.put(TOKEN, token.toString());
  }

  /**
   * Opens the scope of a thread's hold. These close in any order, and the newest open one shows.
   */
  public static MdcScope ofHold(String lock, FencingToken token) {
    var scope = new MdcScope("lock", lock, token);
    scope.linked = true;
    scope.outer = LAST_HOLD.get();
    if (scope.outer != null) {
      scope.outer.inner = scope;
    }
    LAST_HOLD.set(scope);
    return scope;
  }

  /** Idempotent. */
  @Override
  public void close() {
    if (closed) {
      return;
    }
    closed = true;
    if (inner == null) {
      restore(key, outerName);
      restore(TOKEN, outerToken);
    } else {
      inner.outerName = outerName;
      inner.outerToken = outerToken;
    }
    if (linked) {
      unlink();
    }
  }

  private void unlink() {
    if (outer != null) {
      outer.inner = inner;
    }
    if (inner != null) {
      inner.outer = outer;
    } else if (outer != null) {
      LAST_HOLD.set(outer);
    } else {
      LAST_HOLD.remove();
    }
    outer = null;
    inner = null;
  }

  private static void restore(String key, @Nullable String value) {
    if (value == null) {
      MDC.remove(key);
    } else {
      MDC.put(key, value);
    }
  }
}
