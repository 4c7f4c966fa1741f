package io.holdfast.spring.internal;

import io.holdfast.kv.internal.logging.Log;
import io.holdfast.locks.DrainReport;
import io.holdfast.locks.Locks;
import io.holdfast.locks.internal.hold.ClosingClient;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactoryInitializer;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.ListableBeanFactory;

/**
 * Lets lock holders finish on shutdown. As an initializer it is created before the application's
 * beans, except those that the web server or a post-processor needs. So it is destroyed after them,
 * and they can use locks until the end.
 */
final class LockDrain implements BeanFactoryInitializer<ListableBeanFactory>, DisposableBean {
  private static final Log log = Log.of(LockDrain.class);

  private final Locks locks;
  private final Duration closeTimeout;

  /** The drain of a parent context that has the same client, which must then stay open. */
  private final @Nullable LockDrain owner;

  private volatile Duration timeout;

  @SuppressWarnings("ReferenceEquality")
  LockDrain(Locks locks, Duration timeout, Duration closeTimeout, @Nullable LockDrain ofParent) {
    this.locks = locks;
    this.timeout = timeout;
    this.closeTimeout = closeTimeout;
    this.owner = ofParent != null && ofParent.locks == locks ? ofParent : null;
    for (LockDrain each = owner; each != null; each = each.owner) {
      each.allowAtLeast(timeout);
    }
  }

  private synchronized void allowAtLeast(Duration ofChild) {
    if (ofChild.compareTo(timeout) > 0) {
      timeout = ofChild;
    }
  }

  @Override
  public void initialize(ListableBeanFactory beans) {}

  @Override
  public void destroy() throws InterruptedException, ExecutionException {
    if (owner != null) {
      return;
    }
    try {
      DrainReport report =
          locks
              .drainAsync(timeout)
              .get(timeout.plus(closeTimeout).toMillis(), TimeUnit.MILLISECONDS);
      var left =
          locks instanceof ClosingClient own ? own.keptLocks().unreported(report) : report.left();
      if (!left.isEmpty()) {
        log.warn("These locks were still held at shutdown: {}", left);
      }
    } catch (TimeoutException e) {
      log.warn("Timed out releasing the locks; they will expire with their lease", e);
    }
  }
}
