package io.holdfast.locks.internal.flow;

import java.util.HashMap;
import java.util.Map;

/**
 * When each kind of request last had to queue. A caller that times out before its own request was
 * sent can then be answered without one. Confined to the session's mailbox.
 */
public final class RecentContention {
  /** Past this size everything is forgotten, which costs only requests. */
  private static final int MAX_ENTRIES = 1024;

  private final Map<String, Long> queuedNanos = new HashMap<>();

  /** Records that {@code request} was found blocked at {@code nanos}. */
  public void record(String request, long nanos) {
    if (queuedNanos.size() >= MAX_ENTRIES) {
      queuedNanos.clear();
    }
    queuedNanos.put(request, nanos);
  }

  /** Returns whether an equal request was found blocked after {@code nanos}. */
  public boolean since(String request, long nanos) {
    Long last = queuedNanos.get(request);
    return last != null && last - nanos > 0;
  }
}
