package io.holdfast.net.server.internal.connection;

import io.holdfast.kv.internal.MessageId;
import io.holdfast.net.server.internal.protocol.ServerFrame;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Pings an idle client and disconnects it after two unanswered pings. Confined to the connection's
 * event loop.
 */
final class KeepAlive {
  private static final int MAX_UNANSWERED = 2;

  /**
   * A silent connection ends within four intervals, so at two thirds of the time for which the
   * store remembers a write.
   */
  private static final long MAX_RETRYING_INTERVAL_NANOS =
      MessageId.Request.SHORTEST_MEMORY.dividedBy(6).toNanos();

  private final Connection connection;

  private long intervalNanos;
  private boolean active;
  private int unanswered;
  private @Nullable Future<?> next;

  KeepAlive(Connection connection, Duration interval) {
    this.connection = connection;
    this.intervalNanos = interval.toNanos();
  }

  void start() {
    next = connection.loop().schedule(this::check, intervalNanos, TimeUnit.NANOSECONDS);
  }

  void stop() {
    if (next != null) {
      next.cancel(false);
    }
  }

  /**
   * Records that a frame was handled. Holdfast's own client repeats writes on other connections, so
   * a stalled proxy must not deliver the original after its outcome is forgotten (guarantee G5).
   */
  void markActive() {
    active = true;
    if (intervalNanos > MAX_RETRYING_INTERVAL_NANOS
        && connection.isHoldfastClient()
        && !connection.isClosed()) {
      intervalNanos = MAX_RETRYING_INTERVAL_NANOS;
      stop();
      start();
    }
  }

  private void check() {
    // A throttled client's replies are not read. The write deadline ends one that has stalled.
    if (active || (connection.isHoldfastClient() && connection.input().isPaused())) {
      active = false;
      unanswered = 0;
    } else if (unanswered == MAX_UNANSWERED) {
      connection.fail("Stale Connection");
      return;
    } else {
      unanswered++;
      connection.write(new ServerFrame.Ping());
    }
    start();
  }
}
