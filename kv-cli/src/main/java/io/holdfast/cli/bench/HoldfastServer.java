package io.holdfast.cli.bench;

import io.holdfast.bench.jnats.NatsTarget;
import io.holdfast.bench.process.FreePorts;
import io.holdfast.bench.process.ProcessWorkspace;
import io.holdfast.bench.target.BenchTarget;
import io.holdfast.bench.target.Durability;
import io.holdfast.bench.target.ServerKind;
import io.holdfast.cli.CliProcess;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.time.DurationText;
import io.holdfast.kv.time.ThreadScheduler;
import io.holdfast.net.remote.RemoteCluster;
import io.holdfast.net.remote.RemoteOptions;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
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
    List<Integer> ports = FreePorts.find(nodes);
    String list =
        IntStream.range(0, nodes)
            .mapToObj(i -> "n" + (i + 1) + "=127.0.0.1:" + ports.get(i))
            .collect(Collectors.joining(","));
    var processes = new ArrayList<Process>();
    var urls = new ArrayList<String>();
    try {
      for (int i = 1; i <= nodes; i++) {
        Path directory = nodes == 1 ? data.resolve("node") : data.resolve("n" + i);
        Path log = directory.resolveSibling(directory.getFileName() + ".log");
        var arguments = new ArrayList<>(List.of("--data", directory.toString(), "--port", "0"));
        if (nodes > 1) {
          arguments.addAll(List.of("--node", "n" + i, "--cluster", list, "--new-cluster"));
        }
        Process process = place.launch(CliProcess.server(log, arguments));
        processes.add(process);
        urls.add(
            CliProcess.url(new BufferedReader(process.inputReader(StandardCharsets.UTF_8)), log));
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
