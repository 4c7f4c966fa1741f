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
  private @Nullable MdcScope after;
  private boolean ended;

  private MdcScope() {}

  static MdcScope begin(String lock, FencingToken token) {
    var begun = new MdcScope();
    if (begun.before != null) {
      begun.before.after = begun;
    }
    LAST.set(begun);
    show(LOCK, lock);
    show(TOKEN, token.toString());
    return begun;
  }

  /** Idempotent. */
  void end() {
    if (ended) {
      return;
    }
    ended = true;
    if (before != null) {
      before.after = after;
    }
    if (after != null) {
      after.lockBefore = lockBefore;
      after.tokenBefore = tokenBefore;
      after.before = before;
    } else {
      show(LOCK, lockBefore);
      show(TOKEN, tokenBefore);
      if (before == null) {
        LAST.remove();
      } else {
        LAST.set(before);
      }
    }
    before = null;
    after = null;
  }

  private static void show(String key, @Nullable String value) {
    if (value == null) {
      MDC.remove(key);
    } else {
      MDC.put(key, value);
    }
  }
}
