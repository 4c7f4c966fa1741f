package io.holdfast.locks;

import io.holdfast.kv.internal.DaemonThreads;
import io.holdfast.kv.time.ThreadScheduler;
import java.util.concurrent.Executors;

/** Creates the default scheduler of a lock client. */
final class DefaultScheduler {
  private DefaultScheduler() {}

  /**
   * Returns a scheduler whose daemon workers exit after a minute of idleness rather than on close,
   * so a closed client can still complete its futures.
   */
  static ThreadScheduler scheduler() {
    var pool = Executors.newCachedThreadPool(DaemonThreads.numbered("holdfast-locks-pool"));
    return ThreadScheduler.on("holdfast-locks", pool);
  }
}
