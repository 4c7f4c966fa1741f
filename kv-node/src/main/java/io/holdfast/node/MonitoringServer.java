package io.holdfast.node;

import io.holdfast.net.http.HttpEndpoint;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A node's running HTTP server. Thread-safe. */
final class MonitoringServer {
  /** The request timeout; a slower response is useless for monitoring. */
  private static final Duration LIFETIME = Duration.ofSeconds(10);

  private static final Logger log = LoggerFactory.getLogger(MonitoringServer.class);

  private final HttpEndpoint endpoint;
  private final MonitoringEndpoints pages;
  private final List<AutoCloseable> owned;

  private MonitoringServer(
      HttpEndpoint endpoint, MonitoringEndpoints pages, List<AutoCloseable> owned) {
    this.endpoint = endpoint;
    this.pages = pages;
    this.owned = owned;
  }

  /** Starts the server, which closes {@code owned} when it stops. */
  static MonitoringServer start(
      InetAddress host, int port, MonitoringEndpoints pages, List<AutoCloseable> owned) {
    return new MonitoringServer(
        HttpEndpoint.start(host, port, LIFETIME, pages.byPath()), pages, owned);
  }

  InetSocketAddress address() {
    return endpoint.address();
  }

  /** Makes {@code /readyz} report that the node is shutting down. */
  void closing() {
    pages.closing();
  }

  void close() {
    endpoint.close();
    for (AutoCloseable each : owned) {
      try {
        each.close();
      } catch (Exception e) {
        log.warn("Closing the meters failed", e);
      }
    }
  }
}
