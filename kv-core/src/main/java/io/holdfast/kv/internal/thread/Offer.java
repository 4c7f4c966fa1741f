package io.holdfast.kv.internal.thread;

import io.holdfast.kv.internal.logging.Log;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Submits a task so that it either runs or is rejected, never both. A plain executor that cannot
 * create a thread throws {@link OutOfMemoryError} but may already have queued the task. Here,
 * execution and rejection race to clear an atomic reference. Thread-safe.
 */
public final class Offer {
  private static final Log log = Log.of(Offer.class);

  /** Static because thread exhaustion affects the whole process. */
  private static final AtomicLong shortages = new AtomicLong();

  private Offer() {}

  /**
   * Submits a task.
   *
   * @param threads the executor
   * @param task the task
   * @throws RejectedExecutionException if the executor rejects it or lacks a thread or memory; the
   *     task will never run
   */
  public static void to(Executor threads, Runnable task) {
    var offered = new AtomicReference<@Nullable Runnable>(task);
    try {
      threads.execute(() -> begin(offered));
    } catch (VirtualMachineError | LinkageError shortage) {
      // Code that is linked while memory is short fails with other errors than OutOfMemoryError.
      boolean withdrawn = offered.getAndSet(null) != null;
      note(shortage);
      if (withdrawn) {
        throw new RejectedExecutionException(
            "cannot run the task: out of threads or memory", shortage);
      }
    }
  }

  private static void begin(AtomicReference<@Nullable Runnable> offered) {
    Runnable task = offered.getAndSet(null);
    if (task != null) {
      task.run();
    }
  }

  private static void note(Error shortage) {
    long times = shortages.incrementAndGet();
    // Log only at powers of two to avoid flooding the log.
    if (Long.bitCount(times) == 1) {
      try {
        log.error(
            "Out of threads or memory (occurrence {}); delayed renewals may cause locks to "
                + "be lost",
            times,
            shortage);
      } catch (Throwable unreportable) {
        // Logging fails too while the heap is full.
      }
    }
  }
}
