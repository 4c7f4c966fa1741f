package io.holdfast.kv.internal.thread;

import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A pool that starts a thread if none is idle, and ends threads that are idle for a minute.
 * Thread-safe.
 *
 * <p>The JVM starts one thread at a time. When processors are scarce, workers that wait for one
 * look busy, so all pools grow at once, and a start can block a timer for seconds. Therefore only
 * two callers in the process start a thread at a time. Any other defers its task to the pool's next
 * free worker, and leaves the start to a background thread.
 */
public class GrowingPool extends ThreadPoolExecutor {
  private static final Semaphore STARTS = new Semaphore(2);
  private static final ThreadStarter STARTER =
      new ThreadStarter(loop -> DaemonThreads.create("holdfast-thread-starter", loop).start(), 100);

  private final Queue<Runnable> deferred;
  private final Semaphore starts;
  private final ThreadStarter starter;

  @SuppressWarnings("this-escape") // The demand only stores it.
  private final ThreadStarter.Demand demand = new ThreadStarter.Demand(this::startDeferred);

  private volatile boolean interrupting;

  /** The deferred task for which no thread could be created yet. Confined to the starter. */
  private @Nullable Runnable starting;

  /** Creates a pool without threads. */
  public GrowingPool(ThreadFactory factory) {
    this(factory, STARTS, STARTER);
  }

  GrowingPool(ThreadFactory factory, Semaphore starts, ThreadStarter starter) {
    var queue = new WorkQueue();
    super(0, Integer.MAX_VALUE, 1, TimeUnit.MINUTES, queue, factory);
    this.deferred = queue.deferred;
    this.starts = starts;
    this.starter = starter;
  }

  @Override
  public void execute(Runnable task) {
    if (!isShutdown() && getQueue().offer(task)) {
      return;
    }
    if (!starts.tryAcquire()) {
      defer(task);
      return;
    }
    try {
      super.execute(task);
    } finally {
      starts.release();
    }
  }

  private void defer(Runnable task) {
    if (isShutdown()) {
      throw new RejectedExecutionException("cannot run the task: the pool is shut down");
    }
    deferred.add(task);
    // A worker that has become idle meanwhile looks for deferred tasks after this one.
    var _ = getQueue().offer(() -> {});
    starter.serve(demand);
  }

  private boolean startDeferred() {
    Runnable task = starting == null ? deferred.poll() : starting;
    if (task == null) {
      return false;
    }
    starting = task;
    try {
      super.execute(task);
    } catch (RejectedExecutionException shutDown) {
      Thread thread = getThreadFactory().newThread(task);
      thread.start();
      if (interrupting) {
        thread.interrupt();
      }
    }
    starting = null;
    return true;
  }

  /** Interrupts all tasks. Deferred ones still run, because they may release resources. */
  @Override
  public List<Runnable> shutdownNow() {
    interrupting = true;
    return super.shutdownNow();
  }

  /** Hands a task to an idle worker, and a deferred task to a worker that becomes free. */
  @SuppressWarnings("serial") // never serialized
  private static final class WorkQueue extends SynchronousQueue<Runnable> {
    private final Queue<Runnable> deferred = new ConcurrentLinkedQueue<>();

    @Override
    public @Nullable Runnable poll(long timeout, TimeUnit unit) throws InterruptedException {
      Runnable task = deferred.poll();
      return task != null ? task : super.poll(timeout, unit);
    }
  }
}
