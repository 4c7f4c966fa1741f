package io.holdfast.kv.time;

import java.time.Duration;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Hands tasks to an executor when they are due, and keeps each until the executor has accepted it.
 * Thread-safe.
 *
 * <p>The thread of a {@code ScheduledThreadPoolExecutor} allocates memory in order to wait, so a
 * full heap can end it. This one waits without allocating, and survives every error.
 */
final class TimerThread {
  private static final long RETRY_NANOS = ThreadScheduler.RETRY_DELAY.toNanos();

  /** Longer, because the JVM logs each failure to create a thread. */
  private static final long OUT_OF_MEMORY_RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private final Executor callbacks;
  private final long origin = System.nanoTime();
  private final Thread thread;

  /** Guarded by itself, as are the next two fields. */
  private final TreeSet<Timer> timers = new TreeSet<>();

  private long created;
  private long wakeNanos;
  private volatile boolean closed;

  /** A periodic timer that is not back in {@link #timers} yet. Confined to the thread. */
  private @Nullable Timer fired;

  TimerThread(ThreadFactory factory, Executor callbacks) {
    this.callbacks = callbacks;
    this.thread = factory.newThread(this::loop);
  }

  void start() {
    thread.start();
  }

  /** Adds a timer, which repeats unless {@code period} is zero. After closing it never fires. */
  Scheduler.Cancellation add(Duration delay, Duration period, Runnable task) {
    var timer = new Timer(task, nanos(period));
    boolean wake;
    synchronized (timers) {
      enqueue(timer, nanos(delay));
      wake = timer.dueNanos < wakeNanos;
    }
    if (wake) {
      LockSupport.unpark(thread);
    }
    return timer;
  }

  /** Saturates, because callers use very long delays for "never". */
  private static long nanos(Duration time) {
    return Math.max(0, TimeUnit.NANOSECONDS.convert(time));
  }

  private long now() {
    return System.nanoTime() - origin;
  }

  private void enqueue(Timer timer, long delayNanos) {
    long due = now() + delayNanos;
    timer.dueNanos = due < 0 ? Long.MAX_VALUE : due;
    timer.number = created++;
    if (!closed && !timer.cancelled) {
      timers.add(timer);
    }
  }

  /** Returns whether no more tasks can run later. */
  boolean isClosed() {
    return closed || (callbacks instanceof ExecutorService service && service.isShutdown());
  }

  void close() {
    synchronized (timers) {
      closed = true;
      timers.clear();
    }
    LockSupport.unpark(thread);
  }

  private void loop() {
    // Resolves the classes below while there is memory for that.
    LockSupport.parkNanos(0);
    while (!closed) {
      long pauseNanos;
      try {
        // An interrupt from a task that ran on this thread would end every pause.
        Thread.interrupted();
        pauseNanos = fireNext();
      } catch (RuntimeException rejected) {
        pauseNanos = rejected.getCause() == null ? RETRY_NANOS : OUT_OF_MEMORY_RETRY_NANOS;
      } catch (Throwable failure) {
        pauseNanos = OUT_OF_MEMORY_RETRY_NANOS;
      }
      LockSupport.parkNanos(pauseNanos);
    }
  }

  /** Dispatches the first timer if it is due, or else returns the time until then. */
  private long fireNext() {
    Timer first;
    synchronized (timers) {
      if (fired != null) {
        enqueue(fired, fired.periodNanos);
        fired = null;
      }
      first = timers.isEmpty() ? null : timers.first();
      wakeNanos = first == null ? Long.MAX_VALUE : first.dueNanos;
      long left = wakeNanos - now();
      if (first == null || left > 0) {
        return left;
      }
    }
    first.dispatch();
    synchronized (timers) {
      timers.remove(first);
    }
    if (first.periodNanos > 0 && !isClosed()) {
      fired = first;
    }
    return 0;
  }

  /** Ordered by due time and then by creation. Equality is by identity. */
  private final class Timer implements Comparable<Timer>, Runnable, Scheduler.Cancellation {
    private final Runnable task;
    private final long periodNanos;

    /** Cleared by the run, so that a task runs once even if a failed offer has queued it. */
    private final AtomicBoolean due = new AtomicBoolean();

    private long dueNanos;
    private long number;
    private volatile boolean cancelled;

    /** Whether the last offer failed. Confined to the timer thread. */
    private boolean retrying;

    Timer(Runnable task, long periodNanos) {
      this.task = task;
      this.periodNanos = periodNanos;
    }

    /** Offers the task, and throws if that must be repeated. */
    void dispatch() {
      // A periodic task is skipped while its last run waits for a thread.
      boolean needed = retrying ? due.get() : due.compareAndSet(false, true);
      if (needed && !isClosed()) {
        retrying = true;
        try {
          callbacks.execute(this);
        } catch (RuntimeException | Error e) {
          if (due.get()) {
            throw e;
          }
        }
      }
      retrying = false;
    }

    @Override
    public void run() {
      if (due.compareAndSet(true, false) && !cancelled) {
        task.run();
      }
    }

    @Override
    public void cancel() {
      synchronized (timers) {
        cancelled = true;
        timers.remove(this);
      }
    }

    @Override
    public int compareTo(Timer other) {
      int byTime = Long.compare(dueNanos, other.dueNanos);
      return byTime != 0 ? byTime : Long.compare(number, other.number);
    }
  }
}
