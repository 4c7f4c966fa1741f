package io.holdfast.compatibility;

import io.holdfast.cli.Holdfast;
import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.time.ThreadScheduler;
import io.holdfast.net.remote.RemoteCluster;
import io.holdfast.net.remote.RemoteStore;
import io.holdfast.testkit.Eventually;
import io.holdfast.testkit.OwnAddress;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** One server process or a cluster, whose nodes can each run either build. */
final class Servers implements AutoCloseable {
  private final HttpClient http = HttpClient.newHttpClient();
  private final Map<Integer, Process> processes = new HashMap<>();
  private final OwnAddress address = OwnAddress.choose();
  private final List<InetSocketAddress> ports;
  private final Path directory;
  private final int size;

  Servers(Path directory, int size) throws IOException {
    this.directory = directory;
    this.size = size;
    this.ports = address.free(3 * size);
  }

  List<Integer> nodes() {
    return IntStream.range(0, size).boxed().toList();
  }

  List<String> urls() {
    return nodes().stream().map(node -> "nats://" + address.host() + ":" + port(node)).toList();
  }

  /** Starts every node that is not running and waits until all are ready. */
  void start(Build build) throws Exception {
    for (int node : nodes()) {
      if (!processes.containsKey(node)) {
        processes.put(node, build.start(Holdfast.class, arguments(node), log(node)));
      }
    }
    for (int node : nodes()) {
      Eventually.until(Client.TIMEOUT, "readiness; see " + log(node), () -> isReady(node));
    }
  }

  private List<String> arguments(int node) {
    Path data = data(node);
    var arguments = new ArrayList<>(List.of("server", "--data", data.toString()));
    arguments.addAll(List.of("--host", address.host(), "--port", port(node)));
    arguments.addAll(List.of("--http-host", address.host(), "--http", port(size + node)));
    if (size > 1) {
      String members =
          nodes().stream()
              .map(each -> "n" + each + "=" + address.host() + ":" + port(2 * size + each))
              .collect(Collectors.joining(","));
      arguments.addAll(
          List.of("--node", "n" + node, "--cluster", members, "--election-timeout", "1s"));
      if (!Files.exists(data)) {
        arguments.add("--new-cluster");
      }
    }
    return arguments;
  }

  /** Writes more than the 64 MiB that trigger a snapshot, and waits for one on every node. */
  void forceSnapshot() throws Exception {
    try (var store = RemoteStore.connect(LibraryClient.options(urls()))) {
      Bucket filler = store.createBucket(BucketConfig.of("filler"));
      Bytes halfMebibyte = Bytes.wrap(new byte[512 << 10]);
      for (int i = 0; i < 130; i++) {
        Eventually.once(
            Client.TIMEOUT, HoldfastException.class, () -> filler.put("key", halfMebibyte));
      }
    }
    for (int node : nodes()) {
      Eventually.until(Client.TIMEOUT, "a snapshot on n" + node, () -> hasSnapshot(data(node)));
    }
  }

  static boolean hasSnapshot(Path data) throws IOException {
    try (Stream<Path> files = Files.list(data.resolve("snapshots"))) {
      return files.anyMatch(file -> file.getFileName().toString().startsWith("snapshot-"));
    }
  }

  void transferLeadership(int node) throws Exception {
    String name = "n" + node;
    try (var scheduler = ThreadScheduler.create("transfer");
        var cluster = RemoteCluster.connect(LibraryClient.options(urls()), scheduler)) {
      Eventually.until(
          Client.TIMEOUT,
          name + " as leader",
          () -> {
            checkAlive();
            try {
              if (Waiting.on(cluster.status())
                  .leader()
                  .filter(leader -> leader.name().equals(name))
                  .isPresent()) {
                return true;
              }
              Waiting.on(cluster.transfer(name));
              return false;
            } catch (HoldfastException electing) {
              return false;
            }
          });
    }
  }

  private boolean isReady(int node) throws IOException, InterruptedException {
    checkAlive();
    var uri = URI.create("http://" + address.host() + ":" + port(size + node) + "/readyz");
    var request = HttpRequest.newBuilder(uri).timeout(Client.TIMEOUT).build();
    try {
      return http.send(request, HttpResponse.BodyHandlers.discarding()).statusCode() == 200;
    } catch (IOException starting) {
      return false;
    }
  }

  /** Fails with the log of a node that has exited by itself. */
  void checkAlive() throws IOException {
    for (var node : processes.entrySet()) {
      if (!node.getValue().isAlive()) {
        throw new AssertionError(
            "n" + node.getKey() + " exited:\n" + Files.readString(log(node.getKey())));
      }
    }
  }

  /** Stops a node with SIGTERM. */
  void stop(int node) throws Exception {
    Process process = processes.get(node);
    process.destroy();
    Eventually.until(Client.TIMEOUT, "the exit of n" + node, () -> !process.isAlive());
    processes.remove(node);
  }

  /** Stops all nodes with SIGKILL. */
  void kill() {
    processes.values().forEach(Process::destroyForcibly);
    processes.values().forEach(process -> process.onExit().join());
    processes.clear();
  }

  Path data(int node) {
    return directory.resolve("n" + node);
  }

  private String port(int index) {
    return Integer.toString(ports.get(index).getPort());
  }

  private Path log(int node) {
    return directory.resolve("n" + node + ".log");
  }

  @Override
  public void close() {
    kill();
  }
}
