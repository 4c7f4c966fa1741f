package io.holdfast.net.server.internal.http;

/** An HTTP service whose responses may stay open. It runs on one thread and must not block. */
public interface StreamService {
  /** Handles a well-formed request without a body. */
  void handle(Exchange exchange);

  /** Formats an error response. */
  Answer error(int status, String message);
}
