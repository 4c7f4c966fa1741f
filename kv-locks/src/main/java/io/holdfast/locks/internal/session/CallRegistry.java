package io.holdfast.locks.internal.session;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** The waiting calls of one client. Confined to the session's mailbox. */
public final class CallRegistry {
  private final Set<PendingCall<?>> calls = new LinkedHashSet<>();
  private boolean closed;

  /** Returns false if the client no longer accepts calls. */
  boolean add(PendingCall<?> call) {
    return !closed && calls.add(call);
  }

  void remove(PendingCall<?> call) {
    calls.remove(call);
  }

  int size() {
    return calls.size();
  }

  /** Fails all current and future calls. */
  public void close() {
    closed = true;
    List.copyOf(calls).forEach(PendingCall::closed);
  }
}
