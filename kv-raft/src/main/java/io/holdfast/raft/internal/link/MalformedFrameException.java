package io.holdfast.raft.internal.link;

import java.io.Serial;

/** Thrown when a peer sends an invalid frame. The connection must be closed. */
final class MalformedFrameException extends RuntimeException {
  @Serial private static final long serialVersionUID = 1L;

  MalformedFrameException(String what) {
    super(what);
  }

  MalformedFrameException(String what, Throwable cause) {
    super(what, cause);
  }
}
