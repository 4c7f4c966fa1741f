package io.holdfast.kv.internal;

/** The cause of a rejected request whose JetStream error code has no exception of its own. */
public final class JetStreamException extends Exception {
  private static final long serialVersionUID = 1;

  private final int code;

  public JetStreamException(int code, String message) {
    super(message, null, /* enableSuppression= */ false, /* writableStackTrace= */ false);
    this.code = code;
  }

  public int code() {
    return code;
  }
}
