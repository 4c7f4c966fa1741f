package io.holdfast.raft.internal.engine.jraft;

import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.util.Utils;
import com.alipay.sofa.jraft.util.concurrent.DefaultFixedThreadsExecutorGroup;
import io.holdfast.kv.internal.thread.DaemonThreads;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * The threads on which one node handles its followers' replies. JRaft would share them across the
 * JVM, so a former leader that waits to store its term could block another node. Each thread starts
 * at its first use. Thread-safe.
 */
public final class ReplyThreads implements AutoCloseable {
  private final ExecutorService[] executors =
      new ExecutorService[Utils.APPEND_ENTRIES_THREADS_SEND];

  public ReplyThreads() {
    var threads = DaemonThreads.numbered("holdfast-raft-reply");
    for (int i = 0; i < executors.length; i++) {
      var queue = new LinkedBlockingQueue<Runnable>(Utils.MAX_APPEND_ENTRIES_TASKS_PER_THREAD);
      executors[i] = new ThreadPoolExecutor(1, 1, 0, TimeUnit.SECONDS, queue, threads);
    }
  }

  public void useIn(NodeOptions options) {
    options.setAppendEntriesExecutors(new DefaultFixedThreadsExecutorGroup(executors));
  }

  /** Does not wait, because a hung disk can block a thread. */
  @Override
  public void close() {
    for (ExecutorService each : executors) {
      each.shutdown();
    }
  }
}
