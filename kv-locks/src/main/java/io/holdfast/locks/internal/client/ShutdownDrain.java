package io.holdfast.locks.internal.client;

import io.holdfast.kv.internal.logging.Log;
import io.holdfast.locks.DrainReport;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** A shutdown hook that drains a lock client within a time limit. */
final class ShutdownDrain {
  private static final Log log = Log.of(ShutdownDrain.class);

  private final LockClient locks;
  private final Duration longest;
  private final Duration closing;
  private final Thread hook = new Thread(this::drain, "holdfast-locks-shutdown");

  /**
   * Creates the hook without registering it.
   *
   * @param longest the time allowed for releases
   * @param closing the further time allowed for deleting the lease
   */
  ShutdownDrain(LockClient locks, Duration longest, Duration closing) {
    this.locks = locks;
    this.longest = longest;
    this.closing = closing;
  }

  void register() {
    Runtime.getRuntime().addShutdownHook(hook);
  }

  /** Returns false if the hook was not registered or the JVM is shutting down. */
  boolean unregister() {
    try {
      return Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException shuttingDown) {
      return false;
    }
  }

  void drain() {
    CompletableFuture<DrainReport> drained = locks.drainAsync(longest);
    try {
      var report = drained.get(longest.plus(closing).toNanos(), TimeUnit.NANOSECONDS);
      var left = locks.keptLocks().unreported(report);
      if (!left.isEmpty()) {
        log.warn("These locks were still held when the JVM shut down: {}", left);
      }
      if (!report.isComplete()) {
        // The tasks have only now been notified, and may stop at once.
        locks.close();
      }
    } catch (TimeoutException e) {
      log.warn("Timed out deleting the lease; it will expire after its TTL");
    } catch (ExecutionException e) {
      log.warn("The locks could not be drained; they will expire with their lease", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
