package io.holdfast.bench.peers;

import io.etcd.jetcd.Client;
import io.holdfast.cli.bench.process.Network;
import io.holdfast.cli.bench.target.BenchTarget;
import io.holdfast.cli.bench.target.Durability;
import io.holdfast.cli.bench.target.QueueClient;
import io.holdfast.cli.bench.target.ServerKind;
import io.holdfast.cli.support.FreePorts;
import io.holdfast.cli.support.ProcessWorkspace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Starts etcd with its default durability: it syncs its log before acknowledging. */
public final class EtcdServer implements ServerKind {
  private static final int LEADER_ATTEMPTS = 300;
  private static final Executable PROGRAM = new Executable("etcd");

  @Override
  public String name() {
    return "etcd";
  }

  @Override
  public Durability durability() {
    return Durability.FSYNC;
  }

  @Override
  public Optional<String> missing() {
    return PROGRAM.missing();
  }

  @Override
  public boolean clusters() {
    return true;
  }

  @Override
  public BenchTarget start(ProcessWorkspace place, Path data, int nodes) throws Exception {
    List<Integer> ports = FreePorts.find(2 * nodes);
    Network network = place.network();
    String cluster =
        IntStream.range(0, nodes)
            .mapToObj(i -> "n" + i + "=http://" + network.route(ports.get(nodes + i)))
            .collect(Collectors.joining(","));
    var processes = new ArrayList<Process>();
    for (int i = 0; i < nodes; i++) {
      Path own = Files.createDirectories(data.resolve("n" + i));
      processes.add(
          Executable.launch(
              place,
              own,
              PROGRAM.command(
                  arguments("n" + i, own, network, ports.get(i), ports.get(nodes + i), cluster))));
    }
    for (int i = 0; i < nodes; i++) {
      Executable.await(place, data.resolve("n" + i), ports.get(i), processes.get(i));
    }
    String[] clients =
        ports.subList(0, nodes).stream()
            .map(port -> "http://" + network.route(port))
            .toArray(String[]::new);
    return new StartedPeer(
        this,
        place,
        Executable.log(data.resolve("n0")),
        processes,
        true,
        () -> new EtcdClient(leader(clients)),
        Set.of(QueueClient.Kind.MUTEX),
        queue -> new EtcdQueueClient(leader(clients)));
  }

  /** Waits for a leader, since a new cluster accepts connections before it has one. */
  private static String leader(String[] urls) throws Exception {
    if (urls.length == 1) {
      return urls[0];
    }
    try (Client client = Client.builder().endpoints(urls).build()) {
      for (int attempt = 0; attempt < LEADER_ATTEMPTS; attempt++) {
        for (String url : urls) {
          var status = client.getMaintenanceClient().statusMember(url).get(30, TimeUnit.SECONDS);
          if (status.getLeader() == status.getHeader().getMemberId()) {
            return url;
          }
        }
        Thread.sleep(100);
      }
    }
    throw new IOException("etcd has no leader");
  }

  private static String url(int port) {
    return "http://127.0.0.1:" + port;
  }

  private static List<String> arguments(
      String name, Path data, Network network, int clients, int peers, String cluster) {
    return List.of(
        "--name",
        name,
        "--data-dir",
        data.resolve("etcd").toString(),
        "--listen-client-urls",
        url(clients),
        "--advertise-client-urls",
        "http://" + network.route(clients),
        "--listen-peer-urls",
        url(peers),
        "--initial-advertise-peer-urls",
        "http://" + network.route(peers),
        "--initial-cluster",
        cluster,
        // etcd keeps every revision until compacted, and its default quota is 2 GiB.
        "--quota-backend-bytes",
        Long.toString(8L << 30),
        "--log-level",
        "error");
  }
}
