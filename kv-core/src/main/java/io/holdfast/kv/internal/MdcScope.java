package io.holdfast.kv.internal;

import io.holdfast.kv.FencingToken;
import org.jspecify.annotations.Nullable;
import org.slf4j.MDC;

/** Names the lock, job or partition of a thread, and its token, in the MDC until it is closed. */
public final class MdcScope implements AutoCloseable {
  private static final String TOKEN = "holdfast.token";

  private final String key;
  private final @Nullable String outerName;
  private final @Nullable String outerToken = MDC.get(TOKEN);

  /** Sets {@code holdfast.KIND} and {@code holdfast.token}. */
  public MdcScope(String kind, String name, FencingToken token) {
    key = "holdfast." + kind;
    outerName = MDC.get(key);
    MDC.put(key, name);
    MDC.put(TOKEN, token.toString());
  }

  @Override
  public void close() {
    restore(key, outerName);
    restore(TOKEN, outerToken);
  }

  private static void restore(String key, @Nullable String value) {
    if (value == null) {
      MDC.remove(key);
    } else {
      MDC.put(key, value);
    }
  }
}
