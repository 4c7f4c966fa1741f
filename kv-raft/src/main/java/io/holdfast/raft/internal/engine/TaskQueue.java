package io.holdfast.raft.internal.engine;

import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * A lock-free FIFO task queue with many producers and one consumer, which is woken only when
 * parked.
 *
 * <p>A producer adds a task and then reads {@link #parked}; the consumer sets it and then polls, so
 * no wakeup is lost. Likewise, a producer reads {@link #closed} after adding, and the consumer
 * polls after seeing it, so no task is lost.
 */
final class TaskQueue {
  private final ConcurrentLinkedQueue<Runnable> tasks = new ConcurrentLinkedQueue<>();
  private volatile boolean parked;
  private volatile boolean closed;

  /** Adds a task and returns whether the consumer must be woken. */
  boolean offer(Runnable task) {
    tasks.add(task);
    return parked;
  }

  /**
   * Adds a task, or runs {@code late} inline if the queue has closed. Exactly one of them runs.
   * Returns whether the consumer must be woken.
   */
  boolean offer(Runnable task, Runnable late) {
    var begun = new AtomicBoolean();
    boolean wake =
        offer(() -> {
          if (begun.compareAndSet(false, true)) {
            task.run();
          }
        });
    if (closed && begun.compareAndSet(false, true)) {
      late.run();
    }
    return wake;
  }

  /** Closes the queue and returns whether the consumer must be woken. */
  boolean close() {
    closed = true;
    return parked;
  }

  /** Blocks for the next task, or returns null once closed and empty. Consumer only. */
  @Nullable Runnable take() {
    Runnable next = tasks.poll();
    while (next == null && !closed) {
      next = pollOrMarkParked();
      if (next == null && !closed) {
        LockSupport.park(this);
      }
    }
    parked = false;
    // Drain tasks added before the close.
    return next == null ? tasks.poll() : next;
  }

  /** Returns the next task, or marks the consumer as parked and returns null. */
  @Nullable Runnable pollOrMarkParked() {
    parked = true;
    Runnable next = tasks.poll();
    if (next != null) {
      parked = false;
    }
    return next;
  }
}
