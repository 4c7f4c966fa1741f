package io.holdfast.net.connection;

import io.holdfast.kv.internal.logging.Log;
import io.holdfast.net.connection.internal.LogRate;
import java.net.SocketAddress;
import org.jspecify.annotations.Nullable;

/**
 * Logs protocol violations at most once per second, so that a hostile client cannot fill the disk,
 * and counts the suppressed ones. Never logs client input. Thread-safe and lock-free.
 */
final class ViolationLog {
  private static final Log log = Log.of(ViolationLog.class);

  private final LogRate rate = new LogRate();

  /** Reports a violation. {@code text} describes it, or is null for a malformed frame. */
  void report(int connection, SocketAddress address, @Nullable String text) {
    if (rate.tryAcquire()) {
      log.info(
          "Closed connection {} from {} after a protocol violation: {} ({} similar "
              + "messages suppressed)",
          connection,
          address,
          text == null ? "a malformed frame" : text,
          rate.drainSuppressed());
    }
  }

  /** Reports a connection that was turned away because too many {@code what} are waiting. */
  void reportBusy(int connection, SocketAddress address, String what) {
    if (rate.tryAcquire()) {
      log.warn(
          "Closed connection {} from {} because too many {} are waiting ({} similar "
              + "messages suppressed)",
          connection,
          address,
          what,
          rate.drainSuppressed());
    }
  }
}
