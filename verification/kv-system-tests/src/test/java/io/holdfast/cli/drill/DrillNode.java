package io.holdfast.cli.drill;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.support.ServerProcess;
import io.holdfast.testkit.OwnAddress;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A server process, with the command line that its operator keeps. Confined to one thread. */
final class DrillNode {
  final String name;
  final Path data;
  private final Path log;
  private final InetSocketAddress clients;
  private String peerAddress;
  private String membership = "";
  private @Nullable Process process;
  private long logStart;

  DrillNode(String name, Path folder) throws IOException {
    this.name = name;
    this.data = folder.resolve(name);
    this.log = Files.createFile(folder.resolve(name + ".log"));
    this.clients = OwnAddress.choose().free(1).get(0);
    this.peerAddress = freeAddress();
  }

  private static String freeAddress() throws IOException {
    InetSocketAddress free = OwnAddress.choose().free(1).get(0);
    return free.getHostString() + ":" + free.getPort();
  }

  String url() {
    return "nats://" + clients.getHostString() + ":" + clients.getPort();
  }

  String peerAddress() {
    return peerAddress;
  }

  void changeAddress() throws IOException {
    peerAddress = freeAddress();
  }

  /** Returns a node with a snapshot of this running node's directory, and addresses of its own. */
  DrillNode copy(Path folder) throws IOException, InterruptedException {
    var copy = new DrillNode(name, folder);
    String script = "kill -STOP $0; cp -a \"$1\" \"$2\"; code=$?; kill -CONT $0; exit $code";
    String pid = Long.toString(Objects.requireNonNull(process).pid());
    assertEquals(
        0,
        new ProcessBuilder("sh", "-c", script, pid, data.toString(), copy.data.toString())
            .start()
            .waitFor());
    copy.listing(List.of(copy));
    return copy;
  }

  boolean hasReportedATwin() throws IOException {
    return Files.readString(log).contains("Two processes run as node");
  }

  void listing(List<DrillNode> nodes) {
    membership =
        nodes.stream()
            .map(node -> node.name + "=" + node.peerAddress)
            .collect(Collectors.joining(",", "--new-cluster --cluster ", ""));
  }

  void joining(String token) {
    membership = "--join " + token;
  }

  boolean listsOnlyItself() {
    return membership.contains("--cluster") && !membership.contains(",");
  }

  /** Does not wait, because a joining node needs the others. */
  void start() throws IOException {
    logStart = Files.size(log);
    String line =
        "server --data %s --host %s --port %d --node %s %s"
            .formatted(data, clients.getHostString(), clients.getPort(), name, membership);
    process =
        new ProcessBuilder(ServerProcess.command(line.split(" ", -1)))
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
            .start();
  }

  boolean isRunning() {
    return process != null && process.isAlive();
  }

  boolean isListening() throws IOException {
    return isRunning() && output().contains("listening on nats");
  }

  /** Returns the error with which it has exited by itself. */
  Optional<String> refusal() throws IOException {
    if (process == null || process.isAlive()) {
      return Optional.empty();
    }
    String output = output();
    return Optional.of(
        output
            .lines()
            .filter(line -> line.startsWith("holdfast: "))
            .reduce((earlier, later) -> later)
            .orElse(output));
  }

  private String output() throws IOException {
    try (var in = Files.newInputStream(log)) {
      in.skipNBytes(logStart);
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  void kill() {
    if (process != null) {
      process.destroyForcibly().onExit().join();
      process = null;
    }
  }

  void lose() throws IOException {
    kill();
    if (Files.exists(data)) {
      try (var files = Files.walk(data)) {
        for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
          Files.delete(file);
        }
      }
    }
  }
}
