package io.holdfast.spring.internal;

import io.holdfast.kv.internal.logging.Log;
import io.holdfast.locks.DrainReport;
import io.holdfast.locks.Locks;
import io.holdfast.locks.internal.hold.KeptLocks;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.springframework.beans.factory.BeanFactoryInitializer;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.ListableBeanFactory;

/**
 * Lets lock holders finish on shutdown. As an initializer it is created before the application's
 * beans, except those that the web server or a post-processor needs. So it is destroyed after them,
 * and they can use locks until the end.
 *
 * @param inherited whether a parent context drains the same client, which must then stay open
 */
record LockDrain(Locks locks, Duration timeout, Duration closeTimeout, boolean inherited)
    implements BeanFactoryInitializer<ListableBeanFactory>, DisposableBean {
  private static final Log log = Log.of(LockDrain.class);

  @Override
  public void initialize(ListableBeanFactory beans) {}

  @Override
  public void destroy() throws InterruptedException, ExecutionException {
    if (inherited) {
      return;
    }
    try {
      DrainReport report =
          locks
              .drainAsync(timeout)
              .get(timeout.plus(closeTimeout).toMillis(), TimeUnit.MILLISECONDS);
      var left = KeptLocks.unreported(locks, report);
      if (!left.isEmpty()) {
        log.warn("These locks were still held at shutdown: {}", left);
      }
    } catch (TimeoutException e) {
      log.warn("Timed out releasing the locks; they will expire with their lease", e);
    }
  }
}
