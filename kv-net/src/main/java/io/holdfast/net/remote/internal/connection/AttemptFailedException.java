package io.holdfast.net.remote.internal.connection;

import java.io.IOException;

/** Describes how one attempt to connect failed. The message never contains credentials. */
final class AttemptFailedException extends IOException {
  private static final long serialVersionUID = 1;

  enum Kind {
    /** The next attempt may succeed. */
    UNAVAILABLE,
    /** The server closed the connection during the login, as it does if the client is slow. */
    LOGIN_CUT_OFF,
    /** The client did not log in, because it could not verify the server. */
    UNTRUSTED_SERVER,
    /** The server did not accept the client's certificate, or the lack of one. */
    REJECTED_CLIENT,
    /** The client logged in, but {@link StoreGuard} does not accept the server. */
    WRONG_STORE
  }

  private final Kind kind;

  AttemptFailedException(Kind kind, String reason) {
    super(reason);
    this.kind = kind;
  }

  Kind kind() {
    return kind;
  }

  /** Returns whether one side rejected the other, so that a retry is unlikely to help. */
  boolean isRefusal() {
    return kind == Kind.UNTRUSTED_SERVER
        || kind == Kind.REJECTED_CLIENT
        || kind == Kind.WRONG_STORE;
  }
}
