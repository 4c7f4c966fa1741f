package io.holdfast.bench.peers;

import io.holdfast.cli.bench.process.Network;
import io.holdfast.cli.bench.target.BenchTarget;
import io.holdfast.cli.bench.target.Durability;
import io.holdfast.cli.bench.target.QueueClient;
import io.holdfast.cli.bench.target.ServerKind;
import io.holdfast.cli.support.FreePorts;
import io.holdfast.cli.support.ProcessWorkspace;
import io.holdfast.kv.UnavailableException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Starts ZooKeeper from its published jar, with its start script's heap size. It syncs its log
 * before acknowledging.
 */
public final class ZooKeeperServer implements ServerKind {
  private static final Duration START_TIMEOUT = Duration.ofSeconds(30);

  @Override
  public String name() {
    return "zookeeper";
  }

  @Override
  public Durability durability() {
    return Durability.FSYNC;
  }

  @Override
  public Optional<String> missing() {
    return Optional.empty();
  }

  @Override
  public boolean clusters() {
    return true;
  }

  @Override
  public BenchTarget start(ProcessWorkspace place, Path data, int nodes) throws Exception {
    List<Integer> ports = FreePorts.find(3 * nodes);
    var processes = new ArrayList<Process>();
    for (int i = 1; i <= nodes; i++) {
      Path own = Files.createDirectories(data.resolve("n" + i));
      Path config = own.resolve("zoo.cfg");
      Files.writeString(
          config,
          configuration(
              own, ports.get(i - 1), nodes > 1 ? members(place.network(), ports, i, nodes) : ""));
      Files.createDirectories(own.resolve("zookeeper"));
      Files.writeString(own.resolve("zookeeper").resolve("myid"), i + "\n");
      processes.add(Executable.launch(place, own, command(config, nodes)));
    }
    for (int i = 1; i <= nodes; i++) {
      Executable.await(place, data.resolve("n" + i), ports.get(i - 1), processes.get(i - 1));
      awaitService(processes.get(i - 1), ports.get(i - 1));
    }
    List<Integer> clients = ports.subList(0, nodes);
    return new StartedPeer(
        this,
        place,
        Executable.log(data.resolve("n1")),
        processes,
        true,
        () -> new ZooKeeperClient(place.network().route(leader(clients))),
        Set.of(QueueClient.Kind.values()),
        queue -> new ZooKeeperQueueClient(queue, place.network().route(leader(clients))));
  }

  /** A node listens on its own address in the list, and connects to the others. */
  private static String members(Network network, List<Integer> ports, int self, int nodes) {
    var lines = new ArrayList<String>();
    for (int i = 1; i <= nodes; i++) {
      int quorum = ports.get(nodes + i - 1);
      int election = ports.get(2 * nodes + i - 1);
      network.route(election);
      String address = i == self ? Network.DIRECT + ":" + quorum : network.route(quorum);
      lines.add("server.%d=%s:%d".formatted(i, address, election));
    }
    return String.join("\n", lines);
  }

  private static String configuration(Path data, int port, String members) {
    return String.join(
        "\n",
        "dataDir=" + data.resolve("zookeeper"),
        "clientPort=" + port,
        "clientPortAddress=127.0.0.1",
        "tickTime=2000",
        "initLimit=10",
        "syncLimit=5",
        "maxClientCnxns=0",
        "forceSync=yes",
        "admin.enableServer=false",
        members,
        "");
  }

  private static ProcessBuilder command(Path config, int nodes) {
    return new ProcessBuilder(
        List.of(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-Xmx1000m",
            "-Dorg.slf4j.simpleLogger.defaultLogLevel=error",
            "-cp",
            System.getProperty("java.class.path"),
            nodes > 1
                ? "org.apache.zookeeper.server.quorum.QuorumPeerMain"
                : "org.apache.zookeeper.server.ZooKeeperServerMain",
            config.toString()));
  }

  /**
   * Waits until ZooKeeper is serving. It accepts connections earlier, but never answers session
   * requests on them.
   */
  private static void awaitService(Process process, int port)
      throws IOException, InterruptedException {
    long started = System.nanoTime();
    while (!serves(port)) {
      if (!process.isAlive() || System.nanoTime() - started > START_TIMEOUT.toNanos()) {
        process.destroyForcibly();
        throw new UnavailableException("ZooKeeper accepted connections but did not become ready");
      }
      Thread.sleep(2);
    }
  }

  private static int leader(List<Integer> ports) throws IOException {
    for (int port : ports) {
      if (ports.size() == 1 || status(port).contains("Mode: leader")) {
        return port;
      }
    }
    throw new IOException("ZooKeeper has no leader");
  }

  private static boolean serves(int port) throws IOException {
    return status(port).startsWith("Zookeeper version");
  }

  private static String status(int port) throws IOException {
    try (var socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      socket.setSoTimeout(1_000);
      socket.getOutputStream().write("srvr".getBytes(StandardCharsets.US_ASCII));
      return new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
    } catch (SocketException | SocketTimeoutException notYet) {
      return "";
    }
  }
}
