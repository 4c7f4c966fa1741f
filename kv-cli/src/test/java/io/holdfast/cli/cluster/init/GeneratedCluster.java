package io.holdfast.cli.cluster.init;

import io.holdfast.cli.CommandOutput;
import io.holdfast.cli.config.ServerConfig;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.time.ThreadScheduler;
import io.holdfast.net.remote.RemoteCluster;
import io.holdfast.net.remote.RemoteOptions;
import io.holdfast.net.remote.RemoteStore;
import io.holdfast.net.remote.internal.ClusterClient;
import io.holdfast.net.tls.ClientTls;
import io.holdfast.node.HoldfastNode;
import io.holdfast.testkit.Eventually;
import io.holdfast.testkit.OwnAddress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Objects;

/** The files of {@code cluster init} as of an earlier time, for nodes in this process. */
public record GeneratedCluster(Path directory, String host) {
  /** Writes the files for the application {@code orders}, as if that was {@code age} ago. */
  public static GeneratedCluster write(Path directory, int nodes, Duration age)
      throws GeneralSecurityException, IOException {
    var files = new ClusterFiles(directory, "orders", Instant.now().minus(age));
    String host = OwnAddress.choose().host();
    files.addLogins(files.addNodes(NodeAddress.parse(Collections.nCopies(nodes, host))));
    files.write();
    return new GeneratedCluster(directory, host);
  }

  public ServerConfig config(String node) throws IOException {
    return ServerConfig.read(directory.resolve(node + "/holdfast.conf"));
  }

  /** Configures a server in memory, with the users and the client certificate of {@code n1}. */
  public HoldfastNode.Builder standalone() throws IOException {
    ServerConfig config = config("n1");
    return HoldfastNode.builder()
        .memory()
        .listen(host, 0)
        .access(config.access())
        .tls(Objects.requireNonNull(config.tls()));
  }

  public HoldfastNode startMember(String node) throws IOException {
    ServerConfig config = config(node);
    return HoldfastNode.builder()
        .data(directory.resolve(node + "/data"))
        .listen(host, 0)
        .access(config.access())
        .tls(Objects.requireNonNull(config.tls()))
        .http(0)
        .node(node)
        .cluster(config.settings().cluster().nodes())
        .peerTls(Objects.requireNonNull(config.settings().cluster().tls()))
        .newCluster()
        .start();
  }

  void reload(HoldfastNode running, String node) throws IOException {
    running.reload(config(node).access(), config(node).tls());
  }

  public String read(String file) throws IOException {
    return Files.readString(directory.resolve(file));
  }

  public void write(String file, String text) throws IOException {
    Files.writeString(directory.resolve(file), text);
  }

  public String password(String user) throws IOException {
    return read(user + ".password").strip();
  }

  public KeyValueStore connect(HoldfastNode node, String user, String password)
      throws InterruptedException {
    return RemoteStore.connect(options(node, user, password));
  }

  /** Waits for the connections that carry the nodes' reports, which open after those of Raft. */
  void awaitReports(HoldfastNode... nodes) throws Exception {
    for (HoldfastNode node : nodes) {
      try (var scheduler = ThreadScheduler.create("reports");
          var remote =
              (ClusterClient)
                  RemoteCluster.connect(options(node, "admin", password("admin")), scheduler)) {
        Eventually.until(
            Duration.ofSeconds(60),
            "every node's report",
            () -> Waiting.on(remote.credentials()).size() == nodes.length);
      }
    }
  }

  private RemoteOptions options(HoldfastNode node, String user, String password) {
    return RemoteOptions.to(node.url().orElseThrow())
        .tls(new ClientTls(directory.resolve("ca.pem"), null, null, false))
        .user(user, password)
        .build();
  }

  /** Runs a command against a node as the administrator. */
  public String admin(int expected, HoldfastNode node, String line) {
    return run(
        expected,
        line
            + " -s "
            + node.url().orElseThrow()
            + " --tls-ca DIR/ca.pem --user admin --password-file DIR/admin.password");
  }

  /** Runs a command in which {@code DIR} is the directory, and returns all that it printed. */
  public String run(int expected, String line) {
    return CommandOutput.of(expected, line.replace("DIR", directory.toString()));
  }
}
