package io.holdfast.election.internal.partition;

import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * Runs a bounded number of calls at once, in FIFO order. Each partition has at most one call
 * waiting. Thread-safe.
 */
final class CallPool {
  private final Executor threads;
  private final Set<Runnable> waiting = new LinkedHashSet<>();
  private int free;

  CallPool(Executor threads, int size) {
    this.threads = threads;
    this.free = size;
  }

  void submit(Runnable call) {
    synchronized (this) {
      waiting.add(call);
    }
    startNext();
  }

  synchronized void withdraw(Runnable call) {
    waiting.remove(call);
  }

  private void startNext() {
    Runnable call = take();
    if (call == null) {
      return;
    }
    try {
      threads.execute(() -> run(call));
    } catch (RejectedExecutionException clientClosed) {
      giveBack();
    } catch (Error e) {
      // The supervisor restarts every partition.
      giveBack();
      throw e;
    }
  }

  private void run(Runnable call) {
    try {
      call.run();
    } finally {
      giveBack();
      startNext();
    }
  }

  private synchronized @Nullable Runnable take() {
    if (free == 0 || waiting.isEmpty()) {
      return null;
    }
    Runnable call = waiting.iterator().next();
    waiting.remove(call);
    free--;
    return call;
  }

  private synchronized void giveBack() {
    free++;
  }
}
