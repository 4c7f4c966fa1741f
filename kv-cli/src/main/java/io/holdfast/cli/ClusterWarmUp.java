package io.holdfast.cli;

import io.holdfast.cli.support.ExitCode;
import io.holdfast.cli.support.PortOffsets;
import io.holdfast.kv.internal.thread.DaemonThreads;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/** Loads the classes of a secured cluster by running one on loopback until the process exits. */
final class ClusterWarmUp {
  private static final String HOST = "127.0.0.1";
  private static final int NODES = 3;
  private static final int ATTEMPTS = 60;

  private final Path directory;
  private final List<String> addresses = new ArrayList<>();

  ClusterWarmUp(Path directory) {
    this.directory = directory;
  }

  void run() throws IOException, InterruptedException {
    chooseAddresses();
    require(
        "cluster init",
        Holdfast.run("cluster", "init", "--dir=" + directory, String.join(",", addresses)));
    for (int node = 1; node <= NODES; node++) {
      Path home = directory.resolve("n" + node);
      String[] server = {
        "server",
        "--new-cluster",
        "--http=0",
        "--config=" + home.resolve("holdfast.conf"),
        "--data=" + home.resolve("data")
      };
      DaemonThreads.create("holdfast-warm-up", () -> Holdfast.run(server)).start();
    }
    // Followers forward their requests, which takes other classes than the leader needs.
    for (String address : addresses) {
      runClient(address, "lock", "warm-up", "--", "true");
      runClient(address, "kv ls");
    }
    runClient(addresses.get(0), "cluster status");
  }

  /** Stays below the ports that the system assigns to outgoing connections. */
  private void chooseAddresses() throws IOException {
    int first = ThreadLocalRandom.current().nextInt(20_000, 30_000);
    for (int port = first; addresses.size() < NODES; port++) {
      try {
        new ServerSocket(port, 1, InetAddress.getLoopbackAddress()).close();
        new ServerSocket(port + PortOffsets.PEER, 1, InetAddress.getLoopbackAddress()).close();
        addresses.add(HOST + ":" + port);
      } catch (BindException taken) {
        if (port - first >= ATTEMPTS) {
          throw taken;
        }
      }
    }
  }

  /** Runs a client command, and repeats it while the cluster forms. */
  private void runClient(String address, String command, String... arguments)
      throws InterruptedException {
    var words = new ArrayList<>(List.of(command.split(" ", -1)));
    words.addAll(
        List.of(
            "--url=tls://" + address,
            "--tls-ca=" + directory.resolve("ca.pem"),
            "--user=admin",
            "--password-file=" + directory.resolve("admin.password")));
    words.addAll(List.of(arguments));
    int code = Holdfast.run(words.toArray(String[]::new));
    for (int attempt = 1; code != ExitCode.DONE && attempt < ATTEMPTS; attempt++) {
      Thread.sleep(1000);
      code = Holdfast.run(words.toArray(String[]::new));
    }
    require(command, code);
  }

  private static void require(String command, int code) {
    if (code != ExitCode.DONE) {
      throw new IllegalStateException(
          "cannot warm up a cluster: '" + command + "' exited with " + code);
    }
  }
}
