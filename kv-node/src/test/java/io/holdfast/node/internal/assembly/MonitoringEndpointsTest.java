package io.holdfast.node.internal.assembly;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.internal.engine.store.LocalStore;
import io.holdfast.kv.internal.engine.store.MemoryStore;
import io.holdfast.kv.internal.engine.table.StateUsage;
import io.holdfast.net.access.AccessRules;
import io.holdfast.net.access.BucketRight;
import io.holdfast.net.access.Permissions;
import io.holdfast.net.access.User;
import io.holdfast.net.internal.json.JsonFields;
import io.holdfast.net.server.internal.http.Answer;
import io.holdfast.net.server.internal.http.PageRequest;
import io.holdfast.node.HoldfastNode;
import io.holdfast.node.internal.NodeCertificates;
import io.holdfast.testkit.OwnAddress;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(value = 60, unit = TimeUnit.SECONDS)
class MonitoringEndpointsTest {
  private static final Pattern SAMPLE =
      Pattern.compile(
          "[a-zA-Z_:][a-zA-Z0-9_:]*(\\{([a-zA-Z_][a-zA-Z0-9_]*=\"[^\"]*\",?)*\\})?"
              + " [-+0-9.eENa]+(Inf)?");

  @TempDir Path directory;

  private final HttpClient client = HttpClient.newHttpClient();

  @Test
  void shouldServeMetersThatPrometheusCanRead() throws Exception {
    try (var node =
        HoldfastNode.builder().data(directory.resolve("data")).listen(0).http(0).start()) {
      node.store().createBucket(BucketConfig.of("b")).put("key", "value");

      HttpResponse<String> page = get(node, "/metrics");

      assertEquals(200, page.statusCode());
      List<String> samples = page.body().lines().filter(line -> !line.startsWith("#")).toList();
      for (String sample : samples) {
        assertTrue(SAMPLE.matcher(sample).matches(), sample);
      }
      assertTrue(
          samples.contains(
              "holdfast_store_request_seconds_count{operation=\"put\",outcome=\"ok\"} 1"),
          page.body());
      assertTrue(
          samples.contains(
              "holdfast_store_request_seconds_count{operation=\"put\",outcome=\"refused\"} 0"),
          page.body());
      assertTrue(samples.contains("holdfast_store_buckets 1.0"), page.body());
      assertTrue(samples.contains("holdfast_server_connections 0.0"), page.body());
      assertTrue(page.body().contains("holdfast_disk_sync_seconds_count{file=\"log\"}"));
      assertTrue(page.body().contains("jvm_memory_used_bytes"));
    }
  }

  @Test
  void shouldServeTheNodeStatusAsJson() throws Exception {
    try (var node =
        HoldfastNode.builder()
            .data(directory.resolve("data"))
            .quota(1 << 20)
            .listen(0)
            .http(0)
            .start()) {
      node.store().createBucket(BucketConfig.of("b")).put("key", "value");

      HttpResponse<String> page = get(node, "/status");

      assertEquals("application/json", page.headers().firstValue("Content-Type").orElseThrow());
      JsonFields status = JsonFields.parse(Bytes.utf8(page.body()));
      assertEquals("synced", status.text("durability"));
      assertEquals(1, status.number("buckets"));
      assertEquals(1 << 20, status.number("quotaBytes"));
      assertTrue(status.number("stateBytes") > StateUsage.BUCKET_BYTES, page.body());
      assertEquals(0, status.number("connections"));
      assertTrue(page.body().contains("\"node\":\"node-1\""), page.body());
      assertTrue(page.body().contains("\"name\":\"b\""), page.body());
      assertTrue(page.body().contains("\"lastRevision\":1"), page.body());
      assertTrue(page.body().contains("\"lastEntry\":"), page.body());
    }
  }

  @Test
  @Tag("G44")
  void shouldListBucketsOnlyForAUserWhoMayMonitor() throws Exception {
    var writer = Permissions.ofBuckets(Map.of("b", BucketRight.WRITE));
    var users =
        List.of(
            User.withPassword("app", "p", writer),
            User.withPassword("ops", "p", writer.andMonitoring()));
    try (var node =
        HoldfastNode.builder().memory().access(AccessRules.ofUsers(users)).http(0).start()) {
      node.store().createBucket(BucketConfig.of("payroll"));

      String anonymous = status(node, "localhost", "");
      assertTrue(anonymous.contains("\"buckets\":1"), anonymous);
      assertFalse(anonymous.contains("payroll"), anonymous);
      assertFalse(status(node, "localhost", "app:p").contains("payroll"));
      assertTrue(status(node, "localhost", "ops:wrong").startsWith("HTTP/1.1 401"));
      assertTrue(status(node, "localhost", "ops:p").contains("payroll"));
    }
  }

  @Test
  @Tag("G44")
  void shouldRejectAStatusRequestWithAnUnknownHostHeader() throws Exception {
    try (var node = HoldfastNode.builder().memory().http(0).start()) {
      assertTrue(status(node, "other.test", "").startsWith("HTTP/1.1 403"));
    }
  }

  @Test
  void shouldIncludeTheClusterNodeNameInTheStatus() throws Exception {
    var peers = Map.of("n1", OwnAddress.choose().free(1).get(0));
    try (var node =
        HoldfastNode.builder()
            .data(directory)
            .node("n1")
            .cluster(peers)
            .newCluster()
            .http(0)
            .start()) {
      assertTrue(get(node, "/status").body().contains("\"node\":\"n1\""));
    }
  }

  /** Uses a socket, because the JDK's client cannot set the Host header. */
  private static String status(HoldfastNode node, String host, String login) throws IOException {
    URI url = URI.create(node.httpUrl().orElseThrow());
    String authorization =
        login.isEmpty()
            ? ""
            : "Authorization: Basic "
                + Base64.getEncoder().encodeToString(login.getBytes(UTF_8))
                + "\r\n";
    try (var socket = new Socket(url.getHost(), url.getPort())) {
      String head =
          "GET /status HTTP/1.1\r\nHost: %s\r\nConnection: close\r\n%s\r\n"
              .formatted(host, authorization);
      socket.getOutputStream().write(head.getBytes(UTF_8));
      return new String(socket.getInputStream().readAllBytes(), UTF_8);
    }
  }

  @Test
  void shouldBeReadyWhileItServes() throws Exception {
    try (var node = HoldfastNode.builder().memory().http(0).start()) {
      assertEquals(200, get(node, "/healthz").statusCode());
      assertEquals(200, get(node, "/readyz").statusCode());
      assertEquals("ready\n", get(node, "/readyz").body());
    }
  }

  @Test
  void shouldNotBeReadyWhenTheStoreIsClosedOrTheNodeIsClosing() {
    LocalStore store = MemoryStore.open();
    var pages =
        new MonitoringEndpoints(store, null, null, new NodeCertificates(null, null), () -> "");
    assertEquals(200, ready(pages).status());

    pages.closing();
    assertEquals(503, ready(pages).status());

    var others =
        new MonitoringEndpoints(store, null, null, new NodeCertificates(null, null), () -> "");
    store.close();
    Answer closed = ready(others);
    assertEquals(503, closed.status());
    assertTrue(closed.body().utf8().contains("closed"), closed.body().utf8());
  }

  private static Answer ready(MonitoringEndpoints pages) {
    return Objects.requireNonNull(pages.byPath().get("/readyz"))
        .answer(new PageRequest(InetAddress.getLoopbackAddress(), "", "", Map.of()))
        .toCompletableFuture()
        .join();
  }

  @Test
  void shouldPublishMetersToBothASuppliedRegistryAndTheMetricsEndpoint() throws Exception {
    var registry = new SimpleMeterRegistry();
    try (var node = HoldfastNode.builder().memory().meters(registry).http(0).start()) {
      node.store().createBucket(BucketConfig.of("b"));

      assertEquals(1, registry.get("holdfast.store.buckets").gauge().value());
      assertTrue(get(node, "/metrics").body().contains("holdfast_store_buckets 1.0"));
    }
    assertFalse(registry.isClosed(), "the registry is the caller's");
  }

  @Test
  @Tag("G41")
  @Tag("G44")
  void shouldRejectANonLoopbackAddressOrInvalidPortByDefault() {
    var open = HoldfastNode.builder().memory().http("0.0.0.0", 0);

    assertThrows(InvalidArgumentException.class, open::start);
    assertThrows(InvalidArgumentException.class, () -> HoldfastNode.builder().http(65_536));
  }

  @Test
  @Tag("G44")
  void shouldDisableHttpByDefault() {
    try (var node = HoldfastNode.builder().memory().listen(0).start()) {
      assertTrue(node.httpUrl().isEmpty());
    }
  }

  private HttpResponse<String> get(HoldfastNode node, String path)
      throws IOException, InterruptedException {
    return client.send(
        HttpRequest.newBuilder(URI.create(node.httpUrl().orElseThrow() + path))
            .timeout(Duration.ofSeconds(20))
            .build(),
        HttpResponse.BodyHandlers.ofString());
  }

  @Test
  void shouldAnswerProbesDuringASlowScrape() throws Exception {
    var registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    var reading = new CompletableFuture<Void>();
    var value = new CompletableFuture<Integer>();
    try (var node = HoldfastNode.builder().memory().meters(registry).http(0).start()) {
      Gauge.builder(
              "slow",
              () -> {
                reading.complete(null);
                return value.join();
              })
          .register(registry);
      var scrape =
          client.sendAsync(
              HttpRequest.newBuilder(URI.create(node.httpUrl().orElseThrow() + "/metrics")).build(),
              HttpResponse.BodyHandlers.ofString());
      try {
        reading.get();
        assertEquals(200, get(node, "/healthz").statusCode());
      } finally {
        value.complete(7);
      }
      assertTrue(scrape.get().body().contains("slow 7.0"));
    }
  }
}
