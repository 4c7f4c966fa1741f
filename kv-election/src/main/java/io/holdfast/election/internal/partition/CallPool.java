package io.holdfast.election.internal.partition;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * Runs a bounded number of calls at once, in FIFO order. Retries of failed calls get at most half
 * of the pool, because they may all block until a timeout. Each partition has at most one call
 * waiting. Thread-safe.
 */
final class CallPool {
  private final Executor threads;

  /** The calls in line, each with whether it is a retry. */
  private final Map<Runnable, Boolean> waiting = new LinkedHashMap<>();

  /** The retries that do not fit in their half yet. */
  private final Set<Runnable> retries = new LinkedHashSet<>();

  private int free;
  private int freeForRetries;

  CallPool(Executor threads, int size) {
    this.threads = threads;
    this.free = size;
    this.freeForRetries = Math.max(1, size / 2);
  }

  void submit(Runnable call, boolean retry) {
    synchronized (this) {
      if (retry) {
        retries.add(call);
      } else {
        waiting.put(call, false);
      }
    }
    startNext();
  }

  synchronized void withdraw(Runnable call) {
    retries.remove(call);
    freeForRetries += Boolean.TRUE.equals(waiting.remove(call)) ? 1 : 0;
  }

  private void startNext() {
    var call = take();
    if (call == null) {
      return;
    }
    try {
      threads.execute(() -> run(call));
    } catch (RejectedExecutionException clientClosed) {
      giveBack(call.getValue());
    } catch (Error e) {
      // The supervisor restarts every partition.
      giveBack(call.getValue());
      throw e;
    }
  }

  private void run(Map.Entry<Runnable, Boolean> call) {
    try {
      call.getKey().run();
    } finally {
      giveBack(call.getValue());
      startNext();
    }
  }

  private synchronized Map.@Nullable Entry<Runnable, Boolean> take() {
    for (var next = retries.iterator(); freeForRetries > 0 && next.hasNext(); freeForRetries--) {
      waiting.put(next.next(), true);
      next.remove();
    }
    if (free == 0 || waiting.isEmpty()) {
      return null;
    }
    var call = Map.Entry.copyOf(waiting.entrySet().iterator().next());
    waiting.remove(call.getKey());
    free--;
    return call;
  }

  private synchronized void giveBack(boolean retry) {
    free++;
    freeForRetries += retry ? 1 : 0;
  }
}
