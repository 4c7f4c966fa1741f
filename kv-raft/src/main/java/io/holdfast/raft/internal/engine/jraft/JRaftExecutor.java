package io.holdfast.raft.internal.engine.jraft;

import com.alipay.sofa.jraft.storage.impl.LogManagerImpl;
import com.alipay.sofa.jraft.util.ThreadPoolsFactory;
import com.alipay.sofa.jraft.util.Utils;
import io.holdfast.kv.internal.thread.DaemonThreads;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * JRaft's background pool, except that the thread that appends an entry also passes it to the idle
 * replicators. That only builds a request from memory, which is cheaper than waking a thread for
 * each follower.
 *
 * <p>That thread holds the node's lock and takes a replicator's, the same order as JRaft's
 * ReadIndex. If a JRaft upgrade renames the thread, all tasks run in the pool again.
 */
public final class JRaftExecutor extends ThreadPoolExecutor {
  static final String APPENDING_THREAD = "JRaft-NodeImpl-Disruptor-";
  private static final JRaftExecutor SHARED = new JRaftExecutor();
  private static final Set<String> GROUPS = new HashSet<>();

  /** Whether this thread is in an inline task, which holds locks while it submits further ones. */
  private static final ThreadLocal<Boolean> INLINE = ThreadLocal.withInitial(() -> false);

  private JRaftExecutor() {
    super(
        0,
        Utils.MAX_CLOSURE_EXECUTOR_POOL_SIZE,
        60,
        TimeUnit.SECONDS,
        new SynchronousQueue<>(),
        DaemonThreads.numbered("holdfast-raft-task"));
  }

  /** Uses this pool for a group. JRaft accepts one registration per group and never removes it. */
  public static synchronized void register(String group) {
    if (GROUPS.add(group)) {
      ThreadPoolsFactory.registerThreadPool(group, SHARED);
    }
  }

  @Override
  public Future<?> submit(Runnable task) {
    if (!wakesReplicator(task) || INLINE.get()) {
      return super.submit(task);
    }
    var result = new FutureTask<>(task, true);
    INLINE.set(true);
    result.run();
    INLINE.set(false);
    return result;
  }

  private static boolean wakesReplicator(Runnable task) {
    return task.getClass().getNestHost() == LogManagerImpl.class
        && Thread.currentThread().getName().startsWith(APPENDING_THREAD);
  }
}
