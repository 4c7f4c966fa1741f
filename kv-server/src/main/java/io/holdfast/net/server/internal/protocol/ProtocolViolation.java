package io.holdfast.net.server.internal.protocol;

import org.jspecify.annotations.Nullable;

/** Aborts decoding. Carries the {@code -ERR} text for the client, or null to close silently. */
final class ProtocolViolation extends Exception {
  private static final long serialVersionUID = 1;

  static final String UNKNOWN_OPERATION = "Unknown Protocol Operation";

  private final @Nullable String text;
  private final String limit;

  ProtocolViolation(@Nullable String text) {
    this(text, "");
  }

  private ProtocolViolation(@Nullable String text, String limit) {
    super(text, null, false, false);
    this.text = text;
    this.limit = limit;
  }

  static ProtocolViolation controlLineOver(int bytes) {
    return new ProtocolViolation(
        "maximum control line exceeded", "max_control_line is " + bytes + " bytes");
  }

  static ProtocolViolation payloadOver(int bytes, boolean beforeConnect) {
    String name = beforeConnect ? "the limit before CONNECT" : "max_payload";
    return new ProtocolViolation("Maximum Payload Violation", name + " is " + bytes + " bytes");
  }

  /** Creates the violation for malformed arguments, for which nats-server sends no error. */
  static ProtocolViolation silent() {
    return new ProtocolViolation(null);
  }

  ClientFrame.Violation frame() {
    return new ClientFrame.Violation(text, limit);
  }
}
