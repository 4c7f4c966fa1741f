package io.holdfast.locks.internal.session;

import io.holdfast.kv.OverloadedException;
import io.holdfast.locks.internal.flow.WaitLimits;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The unfinished calls of one client. They are counted on the calling thread, which bounds the
 * mailbox too. The set of waiting calls is confined to the session's mailbox.
 */
public final class CallRegistry {
  private final Set<WaitingCall<?>> calls = new LinkedHashSet<>();
  private final AtomicInteger unfinished = new AtomicInteger();
  private final int max;
  private boolean closed;

  /** Creates a registry with the client's limit. */
  public CallRegistry() {
    this(WaitLimits.MAX_PENDING_CALLS);
  }

  CallRegistry(int max) {
    this.max = max;
  }

  /** Counts a call, unless the client has too many. Thread-safe. */
  boolean tryReserve() {
    return unfinished.getAndUpdate(count -> count < max ? count + 1 : count) < max;
  }

  /** Ends a reservation. Thread-safe. */
  void unreserve() {
    unfinished.decrementAndGet();
  }

  /** Returns the error for a call that could not be reserved. */
  static OverloadedException refusal(String operation) {
    return new OverloadedException(
        "cannot "
            + operation
            + ": this client already has "
            + WaitLimits.MAX_PENDING_CALLS
            + " waiting calls; retry later or limit concurrency",
        WaitLimits.MAX_PENDING_CALLS);
  }

  /** Returns false if the client no longer accepts calls. */
  boolean add(WaitingCall<?> call) {
    return !closed && calls.add(call);
  }

  void remove(WaitingCall<?> call) {
    calls.remove(call);
  }

  /** Fails all current and future calls. */
  public void close() {
    closed = true;
    List.copyOf(calls).forEach(WaitingCall::closed);
  }
}
