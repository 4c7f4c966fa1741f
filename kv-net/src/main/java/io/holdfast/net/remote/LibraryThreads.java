package io.holdfast.net.remote;

import io.holdfast.kv.internal.DaemonThreads;
import io.holdfast.kv.time.Offer;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A pool for jnats whose threads exit when idle. If a thread cannot be created it rejects the task, which jnats handles; an {@code Error} would stop its I/O permanently.
 */
final class LibraryThreads extends ThreadPoolExecutor {
  private static final long IDLE_SECONDS = 60;

  private LibraryThreads(int core, int most, BlockingQueue<Runnable> queue, ThreadFactory factory) {
    super(core, most, IDLE_SECONDS, TimeUnit.SECONDS, queue, factory);
  }

  /**
 * Creates a pool that grows on demand.
 */
  static LibraryThreads many(String name) {
    return many(DaemonThreads.numbered(name));
  }

  
  static LibraryThreads many(ThreadFactory factory) {
    return new LibraryThreads(0, Integer.MAX_VALUE, new SynchronousQueue<>(), factory);
  }

  /**
 * Creates a single-thread executor that needs no shutdown.
 */
  static LibraryThreads one(String name) {
    var one = new LibraryThreads(1, 1, new LinkedBlockingQueue<>(), DaemonThreads.numbered(name));
    one.allowCoreThreadTimeOut(true);
    return one;
  }


  @Override
  public void execute(Runnable task) {
    Offer.to(super::execute, task);
  }
}
