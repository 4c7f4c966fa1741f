package io.holdfast.node.internal.assembly;

import io.holdfast.kv.internal.logging.Log;
import io.holdfast.net.access.AccessRules;
import io.holdfast.net.server.internal.http.Answer;
import io.holdfast.net.server.internal.http.HttpEndpoint;
import io.holdfast.net.server.internal.http.Page;
import io.holdfast.net.server.internal.tls.ServerTls;
import io.holdfast.node.internal.BackgroundPage;
import io.holdfast.node.internal.HttpAccess;
import io.holdfast.node.internal.HttpExtension;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Objects;
import java.util.ServiceLoader;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A node's running HTTP server. Thread-safe. */
public final class MonitoringServer {
  /** The request timeout; a slower response is useless for monitoring. */
  private static final Duration LIFETIME = Duration.ofSeconds(10);

  private static final Log log = Log.of(MonitoringServer.class);

  private final HttpEndpoint endpoint;
  private final MonitoringEndpoints pages;
  private final HttpAccess access;
  private final List<AutoCloseable> owned;

  private MonitoringServer(
      HttpEndpoint endpoint,
      MonitoringEndpoints pages,
      HttpAccess access,
      List<AutoCloseable> owned) {
    this.access = access;
    this.endpoint = endpoint;
    this.pages = pages;
    this.owned = owned;
  }

  /** Opens the port before the store, so that a liveness probe does not end a long replay. */
  static HttpEndpoint bind(
      InetAddress host, int port, LivenessPage liveness, @Nullable Supplier<ServerTls> tls) {
    return HttpEndpoint.bind(host, port, LIFETIME, liveness.startupPages(), tls);
  }

  /** Starts the server, which closes {@code owned} when it stops. */
  static MonitoringServer start(
      HttpEndpoint endpoint,
      LivenessPage liveness,
      MonitoringEndpoints pages,
      boolean insecure,
      boolean exposeMetrics,
      HttpExtension.Node node,
      List<AutoCloseable> owned) {
    var byPath = new HashMap<>(pages.byPath());
    byPath.put("/healthz", liveness);
    var status = new StatusPage(pages, node, insecure);
    byPath.put("/status", insecure ? status : localOnly(status));
    var resources = new ArrayList<AutoCloseable>(List.of(node.access()));
    var metrics =
        new BackgroundPage("holdfast-metrics", Objects.requireNonNull(byPath.get("/metrics")));
    byPath.put("/metrics", insecure || exposeMetrics ? metrics : unexposed(metrics));
    resources.add(metrics);
    for (HttpExtension extension : ServiceLoader.load(HttpExtension.class)) {
      byPath.putAll(extension.start(node));
      resources.add(extension);
    }
    resources.addAll(owned);
    endpoint.serve(byPath);
    return new MonitoringServer(endpoint, pages, node.access(), resources);
  }

  /** Restricts a page that shows paths and sizes without authentication. */
  static Page localOnly(Page page) {
    return request ->
        request.from().isLoopbackAddress()
            ? page.answer(request)
            : CompletableFuture.completedStage(
                Answer.text(
                    403, "only /healthz, /readyz and /metrics are served to other machines"));
  }

  /** HTTPS alone opens the port to other machines, but the metrics need no login. */
  static Page unexposed(Page metrics) {
    return request ->
        request.from().isLoopbackAddress()
            ? metrics.answer(request)
            : CompletableFuture.completedStage(
                Answer.text(
                    403, "/metrics is served to other machines only with --expose-metrics"));
  }

  public String scheme() {
    return endpoint.scheme();
  }

  void reload(AccessRules rules) {
    access.reload(rules);
  }

  public InetSocketAddress address() {
    return endpoint.address();
  }

  /** Makes {@code /readyz} report that the node is shutting down. */
  public void closing() {
    pages.closing();
  }

  public void close() {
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
