package io.holdfast.net.protocol;

import org.jspecify.annotations.Nullable;

/** Aborts decoding. Carries the {@code -ERR} text for the client, or null to close silently. */
final class ProtocolViolation extends Exception {
  private static final long serialVersionUID = 1;

  static final String UNKNOWN_OPERATION = "Unknown Protocol Operation";
  static final String CONTROL_LINE_TOO_LONG = "maximum control line exceeded";
  static final String PAYLOAD_TOO_LARGE = "Maximum Payload Violation";

  private final @Nullable String text;

  ProtocolViolation(@Nullable String text) {
    super(text, null, false, false);
    this.text = text;
  }

  /** Creates the violation for malformed arguments, for which nats-server sends no error. */
  static ProtocolViolation silent() {
    return new ProtocolViolation(null);
  }

  @Nullable String text() {
    return text;
  }
}
