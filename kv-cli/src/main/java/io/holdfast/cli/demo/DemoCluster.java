package io.holdfast.cli.demo;

import io.holdfast.cli.support.CliProcess;
import io.holdfast.cli.support.FreePorts;
import io.holdfast.cli.support.ProcessWorkspace;
import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.cluster.ClusterStatus.NodeStatus;
import io.holdfast.kv.internal.text.DurationText;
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
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The demo's durable cluster, whose leader is killed during the run. */
final class DemoCluster implements DemoStore {
  /** Long enough for reports of earlier grants to arrive, but shorter than an election. */
  private static final Duration REPORT_DELAY = Duration.ofMillis(100);

  private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

  private final ProcessWorkspace place;
  private final Map<String, Node> nodes = new TreeMap<>();
  private final String list;
  private final boolean console;
  private final List<String> consoles = new ArrayList<>();

  /** The restarted node, until it prints that it is listening. */
  private @Nullable Restarting restarting;

  private record Restarting(String name, BufferedReader output) {}

  private record Node(Process process, String url) {}

  /** Starts the nodes and waits for a leader. */
  DemoCluster(ProcessWorkspace place, int count, boolean console)
      throws IOException, InterruptedException {
    this.console = console;
    this.place = place;
    List<Integer> ports = FreePorts.find(count);
    List<String> names = IntStream.rangeClosed(1, count).mapToObj(number -> "n" + number).toList();
    this.list =
        IntStream.range(0, count)
            .mapToObj(i -> names.get(i) + "=127.0.0.1:" + ports.get(i))
            .collect(Collectors.joining(","));
    for (String name : names) {
      nodes.put(name, start(name, "0", "--new-cluster"));
    }
    awaitLeader("");
  }

  private Node start(String name, String port, String... more) throws IOException {
    Process started = launch(name, port, more);
    BufferedReader output = output(started);
    String url = Progress.awaitUrl(started, output, log(name));
    if (console) {
      output
          .lines()
          .filter(line -> line.startsWith(CliProcess.CONSOLE_PREFIX))
          .findFirst()
          .ifPresent(line -> consoles.add(name + " (pid " + started.pid() + "): " + line));
    }
    return new Node(started, url);
  }

  /** Describes each node with the address of its console. */
  List<String> consoles() {
    return consoles;
  }

  private Process launch(String name, String port, String... more) throws IOException {
    var arguments =
        new ArrayList<>(
            List.of(
                "--data",
                place.directory().resolve(name).toString(),
                "--port",
                port,
                "--node",
                name,
                "--cluster",
                list));
    arguments.addAll(List.of(more));
    if (console) {
      arguments.add("--http=0");
    }
    return place.launch(CliProcess.server(log(name), arguments));
  }

  private Path log(String name) {
    return place.directory().resolve(name + ".log");
  }

  private static BufferedReader output(Process process) {
    return new BufferedReader(process.inputReader(StandardCharsets.UTF_8));
  }

  @Override
  public String url() {
    return nodes.values().stream().map(Node::url).collect(Collectors.joining(","));
  }

  @Override
  public String description() {
    return "a cluster of " + nodes.size() + " nodes is serving on " + url();
  }

  @Override
  public int plannedCrashes() {
    return 2;
  }

  @Override
  public boolean isRecovered() throws IOException {
    Restarting node = restarting;
    if (node == null) {
      return true;
    }
    if (!node.output().ready()) {
      return false;
    }
    CliProcess.url(node.output(), log(node.name()));
    restarting = null;
    return true;
  }

  @Override
  public long crashAndRestart(DemoView view) throws IOException, InterruptedException {
    String leader = awaitLeader("");
    Node killed = Objects.requireNonNull(nodes.get(leader));
    view.line(leader + " (pid " + killed.process().pid() + "), the leader, is killed (SIGKILL)");
    long began = System.nanoTime();
    place.kill(killed.process());
    String next = awaitLeader(leader);
    view.line(next + " leads after " + (System.nanoTime() - began) / 1_000_000 + " ms");
    String port = killed.url().substring(killed.url().lastIndexOf(':') + 1);
    // Do not wait for the restart: the workers' reports must still be processed.
    Process back = launch(leader, port);
    nodes.put(leader, new Node(back, killed.url()));
    restarting = new Restarting(leader, output(back));
    view.line(leader + " (pid " + back.pid() + ") is restarting with its data");
    return began + REPORT_DELAY.toNanos();
  }

  private String awaitLeader(String other) throws InterruptedException {
    long end = System.nanoTime() + Progress.TIMEOUT.toNanos();
    try (var scheduler = ThreadScheduler.create("demo-cluster")) {
      while (System.nanoTime() < end) {
        for (var each : nodes.entrySet()) {
          if (!each.getKey().equals(other)) {
            Optional<String> reported = leader(each.getValue(), scheduler);
            if (reported.isPresent() && !reported.get().equals(other)) {
              return reported.get();
            }
          }
        }
        TimeUnit.NANOSECONDS.sleep(POLL_INTERVAL.toNanos());
      }
    }
    throw new DemoFailedException(
        "the cluster elected no leader within " + DurationText.display(Progress.TIMEOUT));
  }

  private static Optional<String> leader(Node node, ThreadScheduler scheduler)
      throws InterruptedException {
    var options =
        RemoteOptions.to(node.url())
            .scheduler(scheduler)
            .requestTimeout(Duration.ofSeconds(3))
            .connectTimeout(Duration.ofSeconds(1))
            .build();
    try (var cluster = RemoteCluster.connect(options, scheduler)) {
      return Waiting.on(cluster.status()).leader().map(NodeStatus::name);
    } catch (HoldfastException away) {
      return Optional.empty();
    }
  }
}
