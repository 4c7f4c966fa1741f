package io.holdfast.net.remote.internal.connection;

import java.io.IOException;

/** A server was reached, but the client did not log in because it could not verify it. */
final class UntrustedServerException extends IOException {
  private static final long serialVersionUID = 1;

  UntrustedServerException(String message) {
    super(message);
  }
}
