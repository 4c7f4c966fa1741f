package io.holdfast.cli.cluster.local;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;

/** Checks node readiness over HTTP. Thread-safe. */
final class ReadinessProbe {
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private final HttpClient http = HttpClient.newBuilder().connectTimeout(TIMEOUT).build();

  /** Returns whether the node is ready, meaning that it can reach a leader. */
  boolean ready(NodePorts node) throws InterruptedException {
    var request =
        HttpRequest.newBuilder(URI.create(node.httpUrl() + "/readyz")).timeout(TIMEOUT).build();
    try {
      return http.send(request, HttpResponse.BodyHandlers.discarding()).statusCode() == 200;
    } catch (IOException notYet) {
      return false;
    }
  }
}
