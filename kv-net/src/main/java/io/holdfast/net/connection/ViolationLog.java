package io.holdfast.net.connection;

import io.holdfast.kv.internal.logging.Log;
import java.net.SocketAddress;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Logs protocol violations at most once per second, so that a hostile client cannot fill the disk,
 * and counts the suppressed ones. Never logs client input. Thread-safe and lock-free.
 */
final class ViolationLog {
  private static final Log log = Log.of(ViolationLog.class);
  private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final AtomicLong nextNanos = new AtomicLong(System.nanoTime());
  private final AtomicInteger suppressed = new AtomicInteger();

  /** Reports a violation. {@code text} is the error sent to the client, or null if none was. */
  void report(int connection, SocketAddress address, @Nullable String text) {
    if (tryAcquire()) {
      log.info(
          "Closed connection {} from {} after a protocol violation: {} ({} similar "
              + "messages suppressed)",
          connection,
          address,
          text == null ? "a malformed frame" : text,
          drainSuppressed());
    }
  }

  /** Reports a connection that was turned away because too many {@code what} are waiting. */
  void reportBusy(int connection, SocketAddress address, String what) {
    if (tryAcquire()) {
      log.warn(
          "Closed connection {} from {} because too many {} are waiting ({} similar "
              + "messages suppressed)",
          connection,
          address,
          what,
          drainSuppressed());
    }
  }

  /** Returns true for one caller per second and counts the other calls as suppressed. */
  boolean tryAcquire() {
    long next = nextNanos.get();
    long now = System.nanoTime();
    boolean first = now - next >= 0 && nextNanos.compareAndSet(next, now + PAUSE_NANOS);
    if (!first) {
      suppressed.incrementAndGet();
    }
    return first;
  }

  /** Returns and resets the number of suppressed reports. */
  int drainSuppressed() {
    return suppressed.getAndSet(0);
  }
}
