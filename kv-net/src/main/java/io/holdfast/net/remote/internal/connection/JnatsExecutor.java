package io.holdfast.net.remote.internal.connection;

import io.holdfast.kv.internal.thread.DaemonThreads;
import io.holdfast.kv.internal.thread.GrowingPool;
import io.holdfast.kv.internal.thread.Offer;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * A pool for jnats whose threads exit when idle. If a thread cannot be created it rejects the task,
 * which jnats handles; an {@code Error} would stop its I/O permanently.
 */
final class JnatsExecutor extends ThreadPoolExecutor {
  private JnatsExecutor(String name) {
    super(
        1,
        1,
        100,
        TimeUnit.MILLISECONDS,
        new LinkedBlockingQueue<>(),
        DaemonThreads.numbered(name));
    allowCoreThreadTimeOut(true);
  }

  /** Creates a pool that grows on demand. */
  static ExecutorService cached(String name) {
    return new GrowingPool(DaemonThreads.numbered(name)) {
      @Override
      public void execute(Runnable task) {
        Offer.to(super::execute, task);
      }
    };
  }

  /** Creates a single-thread executor that needs no shutdown. */
  static JnatsExecutor single(String name) {
    return new JnatsExecutor(name);
  }

  @Override
  public void execute(Runnable task) {
    Offer.to(super::execute, task);
  }
}
