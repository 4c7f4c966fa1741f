package io.holdfast.kv.internal.thread;

import io.holdfast.kv.internal.logging.Log;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A lock-free serial executor. Tasks run in FIFO order on another executor, with a happens-before
 * edge between consecutive tasks. Urgent tasks run before all others, in FIFO order too.
 *
 * <p>Exceptions and errors are logged and do not affect later tasks. After the underlying executor
 * shuts down, tasks run on the submitting thread so that none is lost. If it throws anything else,
 * so does the submission, and the task runs with the next one.
 */
public final class Mailbox implements Executor {
  /** The number of tasks run before yielding the thread, so that other mailboxes do not starve. */
  private static final int MAX_TASKS_PER_RUN = 256;

  private static final int IDLE = 0;
  private static final int DISPATCHED = 1;
  private static final int RUNNING = 2;

  private static final Log log = Log.of(Mailbox.class);

  private final Executor threads;
  private final Consumer<Error> onError;
  private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
  private final Queue<Runnable> urgent = new ConcurrentLinkedQueue<>();
  private final AtomicInteger state = new AtomicInteger(IDLE);

  /**
   * Creates a mailbox.
   *
   * @param threads an executor that either runs a task or throws {@link
   *     RejectedExecutionException}, as a {@code Scheduler} does; adapt others with {@link Offer}
   */
  public Mailbox(Executor threads) {
    this(threads, error -> {});
  }

  /**
   * Creates a mailbox that reports errors, after which the state of its owner is unknown.
   *
   * @param threads as for {@link #Mailbox(Executor)}
   * @param onError called in the mailbox with each error that a task throws; it should not allocate
   *     memory
   */
  public Mailbox(Executor threads, Consumer<Error> onError) {
    this.threads = threads;
    this.onError = onError;
  }

  @Override
  public void execute(Runnable task) {
    tasks.add(task);
    dispatchIfIdle();
  }

  /**
   * Like {@link #execute}, but the task runs before all waiting tasks that are not urgent.
   *
   * @param task the task
   */
  public void executeUrgent(Runnable task) {
    urgent.add(task);
    dispatchIfIdle();
  }

  /**
   * Runs a task, and any queued behind it, on the calling thread if the mailbox is idle; otherwise
   * queues it. The caller must not hold a lock that a task may need.
   *
   * @param task the task
   */
  public void run(Runnable task) {
    tasks.add(task);
    if (state.compareAndSet(IDLE, RUNNING)) {
      drain();
    }
  }

  /**
   * Like {@link #run}, but the task runs before all waiting tasks that are not urgent, and the
   * calling thread also takes over a mailbox that is waiting for a thread.
   *
   * @param task the task
   */
  public void runUrgent(Runnable task) {
    urgent.add(task);
    if (state.compareAndSet(IDLE, RUNNING) || state.compareAndSet(DISPATCHED, RUNNING)) {
      drain();
    }
  }

  private void dispatchIfIdle() {
    if (!state.compareAndSet(IDLE, DISPATCHED)) {
      return;
    }
    try {
      threads.execute(this::drainIfDispatched);
    } catch (RejectedExecutionException closed) {
      drainIfDispatched();
    } catch (RuntimeException | Error e) {
      state.compareAndSet(DISPATCHED, IDLE);
      throw e;
    }
  }

  private void drainIfDispatched() {
    if (state.compareAndSet(DISPATCHED, RUNNING)) {
      drain();
    }
  }

  private void drain() {
    for (int ran = 1; ; ran++) {
      Runnable task = next();
      if (task != null) {
        runSafely(task);
        if (ran >= MAX_TASKS_PER_RUN && yielded()) {
          return;
        }
        continue;
      }
      state.set(IDLE);
      // A task that was added just before has seen RUNNING, and relies on this thread.
      if ((urgent.isEmpty() && tasks.isEmpty()) || !state.compareAndSet(IDLE, RUNNING)) {
        return;
      }
    }
  }

  private @Nullable Runnable next() {
    try {
      Runnable task = urgent.poll();
      return task == null ? tasks.poll() : task;
    } catch (Error e) {
      state.set(IDLE);
      throw e;
    }
  }

  /** Returns whether another thread continues. */
  private boolean yielded() {
    state.set(DISPATCHED);
    try {
      threads.execute(this::drainIfDispatched);
      return true;
    } catch (RuntimeException | Error noThread) {
      return !state.compareAndSet(DISPATCHED, RUNNING);
    }
  }

  private void runSafely(Runnable task) {
    try {
      task.run();
    } catch (Throwable failure) {
      report(failure);
    }
  }

  private void report(Throwable failure) {
    try {
      if (failure instanceof Error error) {
        onError.accept(error);
      }
      log.error("A mailbox task failed; continuing with the next one", failure);
    } catch (Throwable unreportable) {
      // Logging fails too while the heap is full.
    }
  }
}
