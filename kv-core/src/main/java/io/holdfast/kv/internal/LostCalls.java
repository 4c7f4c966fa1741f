package io.holdfast.kv.internal;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;

/**
 * Ends calls that have outlived their timeouts. A full heap can break a chain of futures at any
 * stage without a trace, so that neither the reply nor the timeout reaches the caller. Thread-safe.
 *
 * <p>Age is counted in sweeps, so a paused process or a saturated executor makes no call look lost.
 */
public final class LostCalls {
  private final Set<Watched> open = ConcurrentHashMap.newKeySet();
  private final Executor callbacks;
  private final long timeoutMillis;

  /** A call in progress. Equality is by identity. */
  public abstract static class Watched {
    private long sweepsLeft;

    /** Ends the call, which may be ending by itself. It is called until it has returned once. */
    protected abstract void abandon();

    /** Returns whether the call may be in a step that has a limit of its own. */
    protected boolean isExcused() {
      return false;
    }
  }

  public LostCalls(Executor callbacks, Duration timeout) {
    this.callbacks = callbacks;
    this.timeoutMillis = timeout.toMillis();
  }

  /** Watches a call that takes at most the given number of timeouts. */
  public void add(Watched call, int timeouts) {
    call.sweepsLeft = timeouts * timeoutMillis / Supervisor.PERIOD.toMillis() + 2;
    open.add(call);
  }

  /** Call as the last step of a call. */
  public void remove(Watched call) {
    open.remove(call);
  }

  /** Call once per {@link Supervisor#PERIOD}, from a timer that no failure stops. */
  public void sweep() {
    for (Watched call : open) {
      if (!call.isExcused() && age(call)) {
        callbacks.execute(() -> {
          call.abandon();
          remove(call);
        });
      }
    }
  }

  private synchronized boolean age(Watched call) {
    return --call.sweepsLeft < 0;
  }
}
