package io.holdfast.locks;

import io.holdfast.kv.time.ThreadScheduler;
import java.util.concurrent.Executors;

/**
 * Creates the default scheduler of a lock client.
 */
final class OwnThreads {
  private OwnThreads() {}

  /**
 * Returns a scheduler whose daemon workers exit after a minute of idleness rather than on close, so a closed client can still complete its futures.
 */
  static ThreadScheduler scheduler() {
    var plain = Executors.defaultThreadFactory();
    var pool =
        Executors.newCachedThreadPool(
            task -> {
              var thread = plain.newThread(task);
              thread.setName("holdfast-locks-" + thread.getName());
              thread.setDaemon(true);
              return thread;
            });
    return ThreadScheduler.on("holdfast-locks", pool);
  }
}
