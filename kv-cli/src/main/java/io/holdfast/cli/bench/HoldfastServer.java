package io.holdfast.cli.bench;

import io.holdfast.cli.bench.jnats.NatsTarget;
import io.holdfast.cli.bench.process.Network;
import io.holdfast.cli.bench.target.BenchTarget;
import io.holdfast.cli.bench.target.Durability;
import io.holdfast.cli.bench.target.ServerKind;
import io.holdfast.cli.support.CliProcess;
import io.holdfast.cli.support.FreePorts;
import io.holdfast.cli.support.ProcessWorkspace;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.internal.text.DurationText;
import io.holdfast.kv.time.ThreadScheduler;
import io.holdfast.net.remote.RemoteCluster;
import io.holdfast.net.remote.RemoteOptions;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Starts durable Holdfast servers with {@code holdfast server}. */
public final class HoldfastServer implements ServerKind {
  private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

  @Override
  public String name() {
    return "holdfast";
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
    List<Integer> ports = FreePorts.find(2 * nodes);
    Network network = place.network();
    String list =
        IntStream.range(0, nodes)
            .mapToObj(i -> "n" + (i + 1) + "=" + host(network, i + 1) + ":" + ports.get(i))
            .collect(Collectors.joining(","));
    var processes = new ArrayList<Process>();
    var urls = new ArrayList<String>();
    try {
      for (int i = 1; i <= nodes; i++) {
        Path directory = nodes == 1 ? data.resolve("node") : data.resolve("n" + i);
        Path log = directory.resolveSibling(directory.getFileName() + ".log");
        int port = ports.get(nodes + i - 1);
        var arguments =
            new ArrayList<>(
                List.of("--data", directory.toString(), "--port", String.valueOf(port)));
        if (nodes > 1) {
          arguments.addAll(List.of("--node", "n" + i, "--cluster", list, "--new-cluster"));
          arguments.addAll(List.of("--client-advertise", network.route(port)));
        }
        ProcessBuilder command = CliProcess.server(log, arguments);
        if (network.isDelayed()) {
          network.route(ports.get(i - 1));
          command.command().add(1, "-Djdk.net.hosts.file=" + writeHosts(data, i, nodes));
        }
        Process process = place.launch(command);
        processes.add(process);
        CliProcess.url(new BufferedReader(process.inputReader(StandardCharsets.UTF_8)), log);
        urls.add("nats://" + network.route(port));
      }
      if (nodes > 1) {
        awaitLeader(urls);
      }
      return NatsTarget.started(name(), durability(), String.join(",", urls), place, processes);
    } catch (IOException | InterruptedException | RuntimeException e) {
      processes.forEach(place::stop);
      throw e;
    }
  }

  private static String host(Network network, int node) {
    return network.isDelayed() ? "n" + node + ".test" : Network.DIRECT;
  }

  /** Every node has the same peer list, so only name resolution can send it through the proxies. */
  private static Path writeHosts(Path data, int self, int nodes) throws IOException {
    var lines = new ArrayList<>(List.of(Network.DIRECT + " localhost"));
    for (int i = 1; i <= nodes; i++) {
      lines.add((i == self ? Network.DIRECT : Network.DELAYED) + " n" + i + ".test");
    }
    return Files.write(data.resolve("n" + self + ".hosts"), lines);
  }

  private static void awaitLeader(List<String> urls) throws InterruptedException {
    RemoteOptions options = RemoteOptions.to(urls.toArray(String[]::new)).build();
    long end = System.nanoTime() + ELECTION_TIMEOUT.toNanos();
    try (var scheduler = ThreadScheduler.create("bench");
        var cluster = RemoteCluster.connect(options, scheduler)) {
      while (Waiting.on(cluster.status()).leader().isEmpty()) {
        if (System.nanoTime() > end) {
          throw new UnavailableException(
              "the cluster had no leader after " + DurationText.display(ELECTION_TIMEOUT));
        }
        TimeUnit.NANOSECONDS.sleep(POLL_INTERVAL.toNanos());
      }
    }
  }
}
