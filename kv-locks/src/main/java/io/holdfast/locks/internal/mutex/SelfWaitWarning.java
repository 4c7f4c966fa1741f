package io.holdfast.locks.internal.mutex;

import io.holdfast.kv.internal.logging.Log;
import io.holdfast.locks.Hold;
import io.holdfast.locks.internal.session.Session;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Reports a thread that waits long for a mutex of a multi-lock that it acquired. The wait cannot be
 * refused, because another thread may be about to release the multi-lock.
 */
final class SelfWaitWarning {
  private static final Log log = Log.of(SelfWaitWarning.class);
  private static final Duration DELAY = Duration.ofSeconds(5);

  private SelfWaitWarning() {}

  /** Warns if the calling thread's {@code wait} is still blocked by {@code part} after a delay. */
  static void watch(Session session, Hold part, CompletableFuture<?> wait) {
    String thread = Thread.currentThread().getName();
    var timer =
        session.after(
            DELAY,
            () -> {
              if (!wait.isDone() && part.held()) {
                log.warn(
                    "Thread '{}' waits for lock '{}', which it acquired through a multi-lock. This"
                        + " is a deadlock unless another thread releases that hold. A multi-lock is"
                        + " not reentrant: use its hold, or release it first",
                    thread,
                    part.name());
              }
            });
    var _ = wait.whenComplete((result, error) -> timer.cancel());
  }
}
