package io.holdfast.cli.cluster.local;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;

/** Checks node readiness over HTTP. Thread-safe. */
final class Pages {
  private static final Duration PATIENCE = Duration.ofSeconds(2);

  private final HttpClient http = HttpClient.newBuilder().connectTimeout(PATIENCE).build();

  /** Returns whether the node is ready, meaning that it can reach a leader. */
  boolean ready(NodePorts node) throws InterruptedException {
    var request =
        HttpRequest.newBuilder(URI.create(node.pagesUrl() + "/readyz")).timeout(PATIENCE).build();
    try {
      return http.send(request, HttpResponse.BodyHandlers.discarding()).statusCode() == 200;
    } catch (IOException notYet) {
      return false;
    }
  }
}
