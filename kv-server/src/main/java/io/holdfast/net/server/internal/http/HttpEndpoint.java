package io.holdfast.net.server.internal.http;

import io.holdfast.kv.internal.logging.Log;
import io.holdfast.net.server.internal.connection.ListenAddress;
import io.holdfast.net.server.internal.tls.ServerTls;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A read-only HTTP server with bounded resources (guarantee G44). It accepts one {@code GET} or
 * {@code HEAD} request per connection. It has its own thread, so large responses do not delay NATS
 * clients. Thread-safe.
 */
public final class HttpEndpoint implements AutoCloseable {
  /** The connection limit. Further connections receive status 503 and are closed. */
  public static final int MAX_CONNECTIONS = 64;

  private static final Log log = Log.of(HttpEndpoint.class);

  private final HttpListener listener;
  private final String scheme;
  private final PageService service;

  private HttpEndpoint(
      ListenAddress address,
      Duration lifetime,
      Map<String, Page> provisional,
      @Nullable Supplier<ServerTls> tls) {
    this.scheme = tls == null ? "http" : "https";
    this.service = new PageService(provisional);
    this.listener =
        HttpListener.bind(
            address, new HttpListener.Limits(MAX_CONNECTIONS, lifetime, lifetime), tls, service);
  }

  /**
   * Starts the server.
   *
   * @param host the address to bind; the caller decides whether a non-loopback address is allowed
   * @param port the port, or 0 for any free port
   * @param lifetime the time after which a connection is closed, even in mid-request
   * @param pages the handlers by path
   * @return the running server
   * @throws io.holdfast.kv.UnavailableException if the address cannot be bound
   */
  public static HttpEndpoint start(
      InetAddress host, int port, Duration lifetime, Map<String, Page> pages) {
    HttpEndpoint endpoint = bind(host, port, lifetime, pages);
    endpoint.serve(pages);
    return endpoint;
  }

  /** Like {@link #start}, with provisional pages that {@link #serve} will replace. */
  public static HttpEndpoint bind(
      InetAddress host, int port, Duration lifetime, Map<String, Page> pages) {
    return bind(host, port, lifetime, pages, null);
  }

  /** Binds for HTTPS if {@code tls} supplies the certificate of each connection. */
  public static HttpEndpoint bind(
      InetAddress host,
      int port,
      Duration lifetime,
      Map<String, Page> pages,
      @Nullable Supplier<ServerTls> tls) {
    return new HttpEndpoint(listenAddress(host, port), lifetime, pages, tls);
  }

  /** Returns {@code http} or {@code https}. */
  public String scheme() {
    return scheme;
  }

  /** Serves {@code pages} from now on, and logs their address. */
  public void serve(Map<String, Page> pages) {
    service.serve(pages);
    InetSocketAddress at = address();
    String text = at.getAddress().getHostAddress();
    log.info(
        "Serving {} on {}://{}:{}",
        String.join(
            ", ",
            pages.keySet().stream().filter(path -> path.lastIndexOf('/') == 0).sorted().toList()),
        scheme,
        text.indexOf(':') >= 0 ? "[" + text + "]" : text,
        at.getPort());
  }

  /** Returns the address that {@link #start} would bind. */
  public static ListenAddress listenAddress(InetAddress host, int port) {
    return new ListenAddress(" for HTTP", host.getHostAddress(), new InetSocketAddress(host, port));
  }

  /** Returns the bound address, including the actual port. */
  public InetSocketAddress address() {
    return listener.address();
  }

  /** Stops the server and closes its connections within a few seconds. Idempotent. */
  @Override
  public void close() {
    listener.close();
  }
}
