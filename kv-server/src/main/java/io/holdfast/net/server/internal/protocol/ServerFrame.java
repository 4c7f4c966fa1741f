package io.holdfast.net.server.internal.protocol;

import io.holdfast.kv.Bytes;

/** An immutable frame sent to a client. */
public sealed interface ServerFrame {
  /** An {@code INFO} frame, sent on connect and when the server's state changes. */
  @SuppressWarnings("AvoidCommonTypeNames") // Named after the frame.
  record Info(Bytes json) implements ServerFrame {}

  /**
   * A {@code MSG} frame for subscription {@code sid}, or {@code HMSG} if the message has headers.
   */
  record Deliver(String sid, Message message) implements ServerFrame {}

  /** A {@code +OK} frame, sent in verbose mode. */
  record Ok() implements ServerFrame {}

  /** An {@code -ERR '<text>'} frame. */
  record Failure(String text) implements ServerFrame {}

  /** A {@code PING} frame. */
  record Ping() implements ServerFrame {}

  /** A {@code PONG} frame. */
  record Pong() implements ServerFrame {}
}
