package io.holdfast.net.server.internal.jetstream.consumer;

import io.holdfast.kv.Bytes;
import io.holdfast.net.server.internal.protocol.Message;
import org.jspecify.annotations.Nullable;

/** Builds consumer status messages. Clients match on their exact text. */
final class ControlMessages {
  private ControlMessages() {}

  /** Creates an empty message with a status such as {@code 404 No Messages}. */
  static Message status(String subject, String status) {
    return message(subject, null, status + "\r\n");
  }

  /** Creates the status that ends a pull request and reports its unused messages and bytes. */
  static Message ended(String subject, String status, long messages, long bytes) {
    return message(
        subject,
        null,
        status
            + "\r\nNats-Pending-Messages: "
            + messages
            + "\r\nNats-Pending-Bytes: "
            + bytes
            + "\r\n");
  }

  /**
   * Creates a flow control request, which the client answers after processing all earlier messages.
   */
  static Message flowControl(String subject, String answerTo) {
    return message(subject, answerTo, "100 FlowControl Request\r\n");
  }

  /**
   * Creates an idle heartbeat with the consumer's position.
   *
   * @param stalled the subject of the unanswered flow control request, or null
   */
  static Message heartbeat(
      String subject, long consumerSequence, long streamSequence, @Nullable String stalled) {
    return message(
        subject,
        null,
        "100 Idle Heartbeat\r\nNats-Last-Consumer: "
            + consumerSequence
            + "\r\nNats-Last-Stream: "
            + streamSequence
            + "\r\n"
            + (stalled == null ? "" : "Nats-Consumer-Stalled: " + stalled + "\r\n"));
  }

  private static Message message(String subject, @Nullable String replyTo, String lines) {
    return new Message(subject, replyTo, Bytes.utf8("NATS/1.0 " + lines + "\r\n"), Bytes.EMPTY);
  }
}
