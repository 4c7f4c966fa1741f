package io.holdfast.bench.peers;

import io.holdfast.cli.bench.jnats.NatsTarget;
import io.holdfast.cli.bench.target.BenchTarget;
import io.holdfast.cli.bench.target.Durability;
import io.holdfast.cli.bench.target.ServerKind;
import io.holdfast.cli.support.FreePorts;
import io.holdfast.cli.support.ProcessWorkspace;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Starts nats-server with JetStream's default durability: it acknowledges from the page cache. */
public class NatsServer implements ServerKind {
  static final Executable PROGRAM = new Executable("nats-server");

  @Override
  public String name() {
    return "nats";
  }

  @Override
  public Durability durability() {
    return Durability.NO_FSYNC;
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
    String routes =
        ports.subList(nodes, 2 * nodes).stream()
            .map(port -> "nats://" + place.network().route(port))
            .collect(Collectors.joining(","));
    var processes = new ArrayList<Process>();
    for (int i = 0; i < nodes; i++) {
      Path own = Files.createDirectories(data.resolve("n" + i));
      var arguments =
          new ArrayList<>(
              List.of(
                  "--jetstream",
                  "--store_dir",
                  own.toString(),
                  "--addr",
                  "127.0.0.1",
                  "--port",
                  Integer.toString(ports.get(i))));
      if (durability() == Durability.FSYNC) {
        Path config = own.resolve("sync.conf");
        Files.writeString(config, "jetstream { sync_interval: always }\n");
        arguments.addAll(List.of("--config", config.toString()));
      }
      if (nodes > 1) {
        arguments.addAll(
            List.of(
                "--name",
                "n" + i,
                "--cluster_name",
                "bench",
                "--cluster",
                url(ports.get(nodes + i)),
                "--cluster_advertise",
                place.network().route(ports.get(nodes + i)),
                "--client_advertise",
                place.network().route(ports.get(i)),
                "--routes",
                routes));
      }
      processes.add(PROGRAM.start(place, own, ports.get(i), arguments));
    }
    String clients =
        ports.subList(0, nodes).stream()
            .map(port -> "nats://" + place.network().route(port))
            .collect(Collectors.joining(","));
    return NatsTarget.started(name(), durability(), clients, place, processes);
  }

  private static String url(int port) {
    return "nats://127.0.0.1:" + port;
  }
}
