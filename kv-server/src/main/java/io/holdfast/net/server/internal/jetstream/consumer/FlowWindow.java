package io.holdfast.net.server.internal.jetstream.consumer;

import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * The JetStream flow control window of a push consumer. Confined to the consumer's thread.
 *
 * <p>The window starts at 2 MiB. When it is half full, the server sends a flow control request. The
 * reply releases the bytes sent before the request and doubles the window, up to 32 MiB.
 */
final class FlowWindow {
  private static final long FIRST_WINDOW = 2L * 1024 * 1024;
  private static final long MAX_WINDOW = 32L * 1024 * 1024;
  private static final String LETTERS =
      "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789";

  private final boolean active;
  private final String stream;
  private final String consumer;

  private long window = FIRST_WINDOW;
  private long outstanding;
  private long outstandingWhenAsked;
  private @Nullable String openRequest;

  /** Creates a window, which is unlimited unless {@code active}. */
  FlowWindow(boolean active, String stream, String consumer) {
    this.active = active;
    this.stream = stream;
    this.consumer = consumer;
  }

  /** Returns the number of bytes that may still be sent; may be negative. */
  long capacity() {
    return active ? window - outstanding : Long.MAX_VALUE;
  }

  /**
   * Records sent bytes. Returns the reply subject of a new flow control request if one is due,
   * otherwise null.
   */
  @Nullable String sent(long bytes) {
    if (!active) {
      return null;
    }
    outstanding += bytes;
    if (openRequest != null || outstanding <= window / 2) {
      return null;
    }
    openRequest = "$JS.FC." + stream + '.' + consumer + '.' + randomToken();
    outstandingWhenAsked = outstanding;
    return openRequest;
  }

  /** Returns the reply subject of the unanswered request, or null. */
  @Nullable String openRequest() {
    return openRequest;
  }

  /** Handles a flow control reply. Returns false if it does not match the open request. */
  boolean onReply(String subject) {
    if (!subject.equals(openRequest)) {
      return false;
    }
    openRequest = null;
    outstanding -= outstandingWhenAsked;
    window = Math.min(MAX_WINDOW, window * 2);
    return true;
  }

  private static String randomToken() {
    var token = new StringBuilder(4);
    for (int i = 0; i < 4; i++) {
      token.append(LETTERS.charAt(ThreadLocalRandom.current().nextInt(LETTERS.length())));
    }
    return token.toString();
  }
}
