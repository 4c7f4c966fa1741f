package io.holdfast.support;

import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.cluster.ClusterStatus;
import io.holdfast.kv.time.ThreadScheduler;
import io.holdfast.net.remote.RemoteCluster;
import io.holdfast.net.remote.RemoteOptions;
import io.holdfast.testkit.Eventually;
import io.holdfast.testkit.OwnAddress;
import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.KeyValue;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.api.KeyValueConfiguration;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;

/**
 * Three server processes that are one cluster, and jnats clients of them. A node keeps its ports
 * when it is started again. Confined to one thread.
 */
public final class ClusterProcesses implements AutoCloseable {
  /** The nodes, by number. */
  public static final List<Integer> NODES = List.of(1, 2, 3);

  private static final Duration LONG = Duration.ofSeconds(30);

  private final HttpClient http = HttpClient.newHttpClient();
  private final Map<Integer, ServerProcess> servers = new TreeMap<>();
  private final List<Connection> connections = new ArrayList<>();
  private final Path directory;
  private final String host;
  private final Map<Integer, Ports> ports = new TreeMap<>();

  private ClusterProcesses(Path directory, OwnAddress own) throws IOException {
    this.directory = directory;
    this.host = own.host();
    Iterator<InetSocketAddress> free = own.free(3 * NODES.size()).iterator();
    for (int node : NODES) {
      ports.put(
          node, new Ports(free.next().getPort(), free.next().getPort(), free.next().getPort()));
    }
  }

  /** Starts all of them on directories below {@code directory}; waits for none but the process. */
  public static ClusterProcesses start(Path directory) throws IOException {
    var cluster = new ClusterProcesses(directory, OwnAddress.choose());
    try {
      for (int node : NODES) {
        cluster.open(node, "--new-cluster");
      }
      return cluster;
    } catch (IOException | RuntimeException e) {
      cluster.close();
      throw e;
    }
  }

  /** Where a node listens. */
  private record Ports(int peers, int pages, int clients) {}

  private Ports ports(int node) {
    return Objects.requireNonNull(ports.get(node));
  }

  private void open(int node, String... more) throws IOException {
    var named =
        NODES.stream().map(each -> "n" + each + "=" + host + ":" + ports(each).peers()).toList();
    var options =
        new ArrayList<>(
            List.of(
                "--host",
                host,
                "--node",
                "n" + node,
                "--cluster",
                String.join(",", named),
                "--http-host",
                host,
                "--http",
                Integer.toString(ports(node).pages())));
    options.addAll(List.of(more));
    servers.put(
        node,
        ServerProcess.start(
            directory.resolve("n" + node), ports(node).clients(), options.toArray(String[]::new)));
  }

  /** Starts a node again that has ended. */
  public void restart(int node) throws IOException {
    open(node);
  }

  /** The process of a node, the one that was started last. */
  public ServerProcess server(int node) {
    return Objects.requireNonNull(servers.get(node));
  }

  /** Waits until each node serves. */
  public void awaitReady() throws Exception {
    for (int node : NODES) {
      awaitPage(node, "/readyz", 200);
    }
  }

  /** Waits until a node's HTTP page has the expected status. */
  public void awaitPage(int node, String path, int status) throws Exception {
    var request =
        HttpRequest.newBuilder(URI.create("http://" + host + ":" + ports(node).pages() + path))
            .timeout(LONG)
            .build();
    var last = new AtomicReference<>("no answer");
    try {
      Eventually.until(
          LONG, "status " + status + " of " + path, () -> answer(request, last) == status);
    } catch (AssertionError e) {
      throw new AssertionError(e.getMessage() + " at node " + node + ", but " + last.get(), e);
    }
  }

  /** Returns the samples on a node's {@code /metrics} page. */
  public List<String> metrics(int node) throws IOException, InterruptedException {
    var request =
        HttpRequest.newBuilder(
                URI.create("http://" + host + ":" + ports(node).pages() + "/metrics"))
            .timeout(LONG)
            .build();
    return http.send(request, HttpResponse.BodyHandlers.ofString())
        .body()
        .lines()
        .filter(line -> !line.startsWith("#"))
        .toList();
  }

  /** The status; 0 while nobody listens. */
  private int answer(HttpRequest request, AtomicReference<String> last)
      throws InterruptedException {
    try {
      HttpResponse<String> answer = http.send(request, HttpResponse.BodyHandlers.ofString());
      last.set(answer.statusCode() + " " + answer.body());
      return answer.statusCode();
    } catch (IOException notYet) {
      last.set(notYet.toString());
      return 0;
    }
  }

  /** Waits for a leader, and returns it as {@code asked} reports it. */
  public int leader(int asked) throws Exception {
    try (var scheduler = ThreadScheduler.create("leader");
        var control =
            RemoteCluster.connect(
                RemoteOptions.to(server(asked).url()).scheduler(scheduler).build(), scheduler)) {
      var leader = new AtomicInteger();
      Eventually.until(
          LONG,
          "a leader",
          () -> {
            status(control)
                .flatMap(ClusterStatus::leader)
                .ifPresent(found -> leader.set(found.number()));
            return leader.get() > 0;
          });
      return leader.get();
    }
  }

  private static Optional<ClusterStatus> status(RemoteCluster control) throws InterruptedException {
    try {
      return Optional.of(Waiting.on(control.status()));
    } catch (HoldfastException notYet) {
      return Optional.empty();
    }
  }

  /** A client that begins at the first of {@code nodes} and goes to another when it has to. */
  public Connection connect(int... nodes) throws IOException, InterruptedException {
    Connection made =
        Nats.connect(
            Options.builder()
                .servers(
                    IntStream.of(nodes).mapToObj(each -> server(each).url()).toArray(String[]::new))
                .noRandomize()
                .maxReconnects(-1)
                .reconnectWait(Duration.ofMillis(50))
                .connectionTimeout(Duration.ofSeconds(2))
                .build());
    connections.add(made);
    return made;
  }

  /** Creates a bucket with retries, because the leader may change on a busy machine. */
  public static KeyValue bucket(Connection client, int history) throws Exception {
    var config = KeyValueConfiguration.builder().name("B").maxHistoryPerKey(history).build();
    Eventually.until(LONG, "a bucket", () -> created(client, config));
    return client.keyValue("B");
  }

  private static boolean created(Connection client, KeyValueConfiguration config) {
    try {
      client.keyValueManagement().create(config);
      return true;
    } catch (IOException | JetStreamApiException electing) {
      return false;
    }
  }

  @Override
  public void close() throws IOException {
    try {
      for (Connection each : connections) {
        each.close();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    for (ServerProcess server : servers.values()) {
      server.close();
    }
  }
}
