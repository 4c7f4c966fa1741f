package io.holdfast.net.connection;

import io.holdfast.net.protocol.ServerFrame;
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

  private final Connection connection;
  private final long intervalNanos;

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

  /** Records that a frame was received. */
  void markActive() {
    active = true;
  }

  private void check() {
    if (active) {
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
