package io.holdfast.net.remote.internal.connection;

import io.holdfast.kv.internal.thread.DaemonThreads;
import io.holdfast.kv.internal.thread.Offer;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * A pool for jnats whose threads exit when idle. If a thread cannot be created it rejects the task,
 * which jnats handles; an {@code Error} would stop its I/O permanently.
 */
final class JnatsExecutor extends ThreadPoolExecutor {
  private static final long IDLE_SECONDS = 60;

  private JnatsExecutor(int core, int max, BlockingQueue<Runnable> queue, ThreadFactory factory) {
    super(core, max, IDLE_SECONDS, TimeUnit.SECONDS, queue, factory);
  }

  /** Creates a pool that grows on demand. */
  static JnatsExecutor cached(String name) {
    return cached(DaemonThreads.numbered(name));
  }

  static JnatsExecutor cached(ThreadFactory factory) {
    return new JnatsExecutor(0, Integer.MAX_VALUE, new SynchronousQueue<>(), factory);
  }

  /** Creates a single-thread executor that needs no shutdown. */
  static JnatsExecutor single(String name) {
    var single = new JnatsExecutor(1, 1, new LinkedBlockingQueue<>(), DaemonThreads.numbered(name));
    single.setKeepAliveTime(100, TimeUnit.MILLISECONDS);
    single.allowCoreThreadTimeOut(true);
    return single;
  }

  @Override
  public void execute(Runnable task) {
    Offer.to(super::execute, task);
  }
}
