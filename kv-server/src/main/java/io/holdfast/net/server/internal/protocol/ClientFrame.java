package io.holdfast.net.server.internal.protocol;

import io.holdfast.kv.Bytes;
import org.jspecify.annotations.Nullable;

/** An immutable frame received from a client. Only its syntax has been validated. */
public sealed interface ClientFrame {
  /** A {@code CONNECT} frame with its unparsed JSON. */
  record Connect(Bytes json) implements ClientFrame {}

  /** A {@code PING} frame. */
  record Ping() implements ClientFrame {}

  /** A {@code PONG} frame. */
  record Pong() implements ClientFrame {}

  /** A {@code SUB} frame. {@code queue} is the queue group, or null. */
  record Subscribe(String pattern, @Nullable String queue, String sid) implements ClientFrame {}

  /** An {@code UNSUB} frame, effective after {@code max} total deliveries, or immediately if 0. */
  record Unsubscribe(String sid, long max) implements ClientFrame {}

  /** A {@code PUB} frame, or {@code HPUB} if {@code announcedHeaders}, even with no headers. */
  record Publish(Message message, boolean announcedHeaders) implements ClientFrame {}

  /**
   * A protocol violation, after which input is discarded. {@code text} is the error to send, or
   * null to close silently. {@code limit} names the exceeded limit, if any. It is only logged,
   * because NATS clients know the errors by their text.
   */
  record Violation(@Nullable String text, String limit) implements ClientFrame {
    /** Returns the text for the log, or null for a malformed frame. */
    public @Nullable String description() {
      return limit.isEmpty() ? text : text + "; " + limit;
    }
  }
}
