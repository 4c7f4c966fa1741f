package io.holdfast.locks.internal.hold;

import io.holdfast.kv.FencingToken;
import org.jspecify.annotations.Nullable;
import org.slf4j.MDC;

/**
 * Puts a thread's most recent hold in the MDC, and restores the previous values when holds end in
 * any order. Confined to that thread.
 */
final class MdcScope {
  private static final String LOCK = "holdfast.lock";
  private static final String TOKEN = "holdfast.token";

  private static final ThreadLocal<@Nullable MdcScope> LAST = new ThreadLocal<>();

  private @Nullable String lockBefore = MDC.get(LOCK);
  private @Nullable String tokenBefore = MDC.get(TOKEN);
  private @Nullable MdcScope before = LAST.get();

  private MdcScope() {}

  static MdcScope begin(String lock, FencingToken token) {
    var begun = new MdcScope();
    LAST.set(begun);
    show(LOCK, lock);
    show(TOKEN, token.toString());
    return begun;
  }

  void end() {
    MdcScope last = LAST.get();
    if (last == this) {
      show(LOCK, lockBefore);
      show(TOKEN, tokenBefore);
      if (before == null) {
        LAST.remove();
      } else {
        LAST.set(before);
      }
    } else if (last != null) {
      last.forget(this);
    }
  }

  /** Unlinks an outer hold that ended first. */
  private void forget(MdcScope ended) {
    if (before == ended) {
      lockBefore = ended.lockBefore;
      tokenBefore = ended.tokenBefore;
      before = ended.before;
    } else if (before != null) {
      before.forget(ended);
    }
  }

  private static void show(String key, @Nullable String value) {
    if (value == null) {
      MDC.remove(key);
    } else {
      MDC.put(key, value);
    }
  }
}
