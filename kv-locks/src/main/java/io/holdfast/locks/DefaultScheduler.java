package io.holdfast.locks;

import io.holdfast.kv.internal.thread.DaemonThreads;
import io.holdfast.kv.internal.thread.GrowingPool;
import io.holdfast.kv.time.Scheduler;
import io.holdfast.kv.time.ThreadScheduler;
import java.util.concurrent.TimeUnit;

/** The threads of a lock client that was given no scheduler. */
final class DefaultScheduler {
  private final GrowingPool pool = new GrowingPool(DaemonThreads.numbered("holdfast-locks-pool"));
  private final ThreadScheduler scheduler = ThreadScheduler.on("holdfast-locks", pool);

  Scheduler scheduler() {
    return scheduler;
  }

  /**
   * Ends the timer and all idle threads. The pool still accepts tasks, so that a closed client can
   * complete its futures outside its mailbox.
   */
  void close() {
    scheduler.close();
    pool.setKeepAliveTime(1, TimeUnit.MILLISECONDS);
  }
}
