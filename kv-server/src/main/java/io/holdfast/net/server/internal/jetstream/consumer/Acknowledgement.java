package io.holdfast.net.server.internal.jetstream.consumer;

import io.holdfast.kv.Bytes;
import io.holdfast.net.server.internal.jetstream.wire.ApiError;
import io.holdfast.net.server.internal.jetstream.wire.RequestBody;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A client's positive or negative acknowledgement of a message.
 *
 * @param delayNanos the redelivery delay for {@code -NAK}
 * @param request the pull request attached to {@code +NXT}; empty requests one message
 */
record Acknowledgement(Kind kind, long streamSequence, long delayNanos, Bytes request) {
  /** Caps the delay so that adding it to a timestamp cannot overflow. */
  private static final long MAX_DELAY_NANOS = TimeUnit.DAYS.toNanos(365);

  enum Kind {
    /** The message was processed. */
    ACK,
    /** The message was processed, and the client requests more. */
    ACK_AND_NEXT,
    /** The message was not processed and should be redelivered. */
    NAK,
    /** The message is still being processed; restart its timeout. */
    IN_PROGRESS,
    /** The message must not be redelivered. */
    TERMINATED
  }

  /** Parses an acknowledgement, or returns null if its type is unknown. */
  static @Nullable Acknowledgement read(long streamSequence, Bytes body) {
    String text = body.utf8();
    if (text.isEmpty() || text.equals("+ACK") || text.equals("+OK")) {
      return of(Kind.ACK, streamSequence);
    }
    if (text.startsWith("-NAK")) {
      return new Acknowledgement(Kind.NAK, streamSequence, delay(text), Bytes.EMPTY);
    }
    if (text.equals("+WPI")) {
      return of(Kind.IN_PROGRESS, streamSequence);
    }
    if (text.startsWith("+TERM")) {
      return of(Kind.TERMINATED, streamSequence);
    }
    if (text.startsWith("+NXT")) {
      Bytes request = Bytes.utf8(text.substring("+NXT".length()).trim());
      return new Acknowledgement(Kind.ACK_AND_NEXT, streamSequence, 0, request);
    }
    return null;
  }

  private static Acknowledgement of(Kind kind, long streamSequence) {
    return new Acknowledgement(kind, streamSequence, 0, Bytes.EMPTY);
  }

  /**
   * Parses the JSON delay after {@code -NAK}, in nanoseconds. A missing or malformed delay is zero.
   */
  private static long delay(String text) {
    String json = text.substring("-NAK".length()).trim();
    try {
      long requested = RequestBody.parse(Bytes.utf8(json)).number("delay", 0);
      return Math.max(0, Math.min(MAX_DELAY_NANOS, requested));
    } catch (ApiError none) {
      return 0;
    }
  }
}
