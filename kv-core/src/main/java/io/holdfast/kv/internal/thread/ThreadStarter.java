package io.holdfast.kv.internal.thread;

import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Starts threads for several pools in turn, on a thread that ends when none needs it. Its queue
 * allocates no memory, so that a full heap loses no demand. Thread-safe.
 */
final class ThreadStarter {
  /** One pool's place in the queue. */
  static final class Demand {
    private final BooleanSupplier startThread;
    private @Nullable Demand next;
    private boolean queued;

    /** {@code startThread} starts a thread if one is needed, and returns whether it was. */
    Demand(BooleanSupplier startThread) {
      this.startThread = startThread;
    }
  }

  /** How often each pool is tried while no thread can be created. */
  private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private final Executor newThread;
  private final long lingerMillis;

  // Guarded by this, as are the fields of the demands.
  private @Nullable Demand first;
  private @Nullable Demand last;
  private int size;
  private boolean running;

  ThreadStarter(Executor newThread, long lingerMillis) {
    this.newThread = newThread;
    this.lingerMillis = lingerMillis;
  }

  /** Serves {@code demand} until it needs no thread. Throws if the starter itself has none. */
  synchronized void serve(Demand demand) {
    // Under the lock, so that no caller relies on a start that fails.
    if (!running) {
      newThread.execute(this::loop);
      running = true;
    }
    enqueue(demand);
    notifyAll();
  }

  /** Returns the length of the queue. */
  private synchronized int enqueue(Demand demand) {
    if (!demand.queued) {
      demand.queued = true;
      if (last == null) {
        first = demand;
      } else {
        last.next = demand;
      }
      last = demand;
      size++;
    }
    return size;
  }

  private void loop() {
    for (Demand demand = take(); demand != null; demand = take()) {
      try {
        if (demand.startThread.getAsBoolean()) {
          enqueue(demand);
        }
      } catch (Throwable shortage) {
        LockSupport.parkNanos(RETRY_NANOS / enqueue(demand));
      }
    }
  }

  /** Returns the first demand, or null if the thread must end. */
  @SuppressWarnings("WaitNotInLoop") // An early return only ends the thread sooner.
  private synchronized @Nullable Demand take() {
    if (first == null && lingerMillis > 0) {
      try {
        wait(lingerMillis);
      } catch (InterruptedException | OutOfMemoryError early) {
        // The thread ends below, unless a pool needs it.
      }
    }
    Demand demand = first;
    running = demand != null;
    if (demand != null) {
      first = demand.next;
      last = first == null ? null : last;
      demand.next = null;
      demand.queued = false;
      size--;
    }
    return demand;
  }
}
