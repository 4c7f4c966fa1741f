package io.holdfast.net.http.internal;

import io.holdfast.net.ListenAddress;
import io.holdfast.net.http.Answer;
import java.time.Duration;

/** An HTTP service whose responses may stay open. It runs on one thread and must not block. */
public interface StreamService {
  /** Handles a well-formed {@code GET} or {@code POST} request without a body. */
  void handle(Exchange exchange);

  /** Formats an error response. */
  Answer error(int status, String message);

  /**
   * Starts serving.
   *
   * @param requestTimeout how long a new connection may take to send its request
   * @throws io.holdfast.kv.UnavailableException if the address cannot be bound
   */
  default HttpListener listen(ListenAddress address, int maxConnections, Duration requestTimeout) {
    return HttpListener.bind(
        address, maxConnections, tooMany -> new StreamHandler(this, requestTimeout, tooMany));
  }
}
