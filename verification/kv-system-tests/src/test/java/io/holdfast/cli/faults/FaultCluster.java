package io.holdfast.cli.faults;

import io.holdfast.cli.Holdfast;
import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.cluster.ClusterStatus;
import io.holdfast.kv.cluster.ClusterStatus.Role;
import io.holdfast.kv.time.ThreadScheduler;
import io.holdfast.net.remote.RemoteCluster;
import io.holdfast.net.remote.RemoteOptions;
import io.holdfast.support.ServerProcess;
import io.holdfast.testkit.internal.ChildJvm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Three nodes on a {@link FaultNet}. Confined to the thread that runs the mix, except that several
 * nodes may start at once.
 */
final class FaultCluster implements AutoCloseable {
  static final int NODES = 3;

  /** The number of a fourth node, which is a member only during a membership fault. */
  static final int SPARE = NODES + 1;

  private final Path directory;
  private final FaultNet net;
  private final String jvmOptions;
  private final @Nullable Volumes volumes;
  private final Map<Integer, ServerProcess> nodes = new ConcurrentHashMap<>();
  private final Map<Integer, String> tokens = new HashMap<>();
  private final Set<Integer> moved = new HashSet<>();
  private final ThreadScheduler scheduler = ThreadScheduler.create("fault-mix");

  private FaultCluster(Path directory, FaultNet net, String jvmOptions, @Nullable Volumes volumes) {
    this.volumes = volumes;
    this.jvmOptions = jvmOptions;
    this.directory = directory;
    this.net = net;
  }

  /** Starts all nodes on directories below {@code directory}. If one fails, all are stopped. */
  static FaultCluster start(Path directory) throws IOException, InterruptedException {
    return start(directory, "");
  }

  /** Like {@link #start(Path)}, with further options for the JVM of each node. */
  static FaultCluster start(Path directory, String jvmOptions)
      throws IOException, InterruptedException {
    return start(directory, jvmOptions, null);
  }

  /** Like {@link #start(Path, String)}, on the given volumes, if any. */
  static FaultCluster start(Path directory, String jvmOptions, @Nullable Volumes volumes)
      throws IOException, InterruptedException {
    var cluster = new FaultCluster(directory, FaultNet.open(directory), jvmOptions, volumes);
    try {
      cluster.startAll("--new-cluster");
      return cluster;
    } catch (IOException | InterruptedException | RuntimeException e) {
      cluster.close();
      throw e;
    }
  }

  FaultNet net() {
    return net;
  }

  Path data(int node) {
    Path data = directory.resolve("n" + node);
    return volumes == null ? data : volumes.outside(data);
  }

  @Nullable Volumes volumes() {
    return volumes;
  }

  String url(int node) {
    return "nats://" + net.host(node) + ":" + net.clientPort(node);
  }

  ServerProcess node(int node) {
    return Objects.requireNonNull(nodes.get(node));
  }

  /** Starts all nodes at once. They must be down. */
  void startAll(String... more) throws IOException, InterruptedException {
    var starts = new ArrayList<Callable<ServerProcess>>();
    for (int each = 1; each <= NODES; each++) {
      int node = each;
      starts.add(() -> start(node, List.of(), more));
    }
    var _ = Together.all(starts);
  }

  /** Starts a node that is down, with these variables, each as {@code NAME=VALUE}. */
  void start(int node, String... environment) throws IOException {
    var _ = start(node, List.of(environment));
  }

  private ServerProcess start(int node, List<String> environment, String... more)
      throws IOException {
    var program = new ArrayList<String>(volumes == null ? List.of() : volumes.enter());
    program.add("env");
    program.add("JDK_JAVA_OPTIONS=-Djdk.net.hosts.file=" + net.hosts(node) + " " + jvmOptions);
    program.addAll(environment);
    var options = new ArrayList<>(List.of("--host", net.host(node), "--node", "n" + node));
    options.addAll(List.of("--client-advertise", net.advertised(node)));
    String token = tokens.get(node);
    if (token != null) {
      options.addAll(List.of("--join", token));
    }
    if (node != SPARE) {
      // Only a node itself is told that it has moved.
      options.addAll(List.of("--cluster", net.names(moved.contains(node) ? node : 0)));
    }
    options.addAll(List.of(more));
    ServerProcess started =
        ServerProcess.startUnder(
            program,
            holdfast(node),
            directory.resolve("n" + node),
            net.clientPort(node),
            options.toArray(String[]::new));
    nodes.put(node, started);
    return started;
  }

  private static List<String> holdfast(int node) {
    String released = System.getProperty("holdfast.faults.released");
    return released == null || node != NODES
        ? ServerProcess.command()
        : ChildJvm.small("-Xmx256m").classPath(released).process(Holdfast.class).command();
  }

  /** Replaces a node's lost directory with a new one. */
  void replace(int node) throws IOException, InterruptedException {
    delete(data(node));
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(40);
    while (true) {
      try {
        int asked = 1 + node % NODES;
        tokens.put(node, ask(asked, cluster -> cluster.heal("n" + node)));
        break;
      } catch (HoldfastException notYet) {
        if (System.nanoTime() > end) {
          throw new IOException("n" + node + " cannot be healed: " + notYet.getMessage(), notYet);
        }
        TimeUnit.MILLISECONDS.sleep(100); // between two attempts; bounded above
      }
    }
    start(node);
  }

  /** Adds a node that is no member, through the node {@code at}, and starts it without data. */
  void add(int node, int at) throws IOException, InterruptedException {
    delete(data(node));
    String name = "n" + node;
    tokens.put(node, insist(at, "adding " + name, cluster -> addOrRenew(cluster, node)));
    start(node);
    await(at, name + " to vote", status -> hasRole(status, node, Role.FOLLOWER, Role.LEADER));
  }

  /** An attempt whose reply was lost may have added the node already. */
  private CompletionStage<String> addOrRenew(RemoteCluster cluster, int node) {
    return cluster
        .status()
        .thenCompose(status ->
            hasRole(status, node, Role.values())
                ? cluster.heal("n" + node)
                : cluster.add("n" + node, net.peerAddress(node, false)));
  }

  /** Removes a member through the node {@code at}, and then kills it. */
  void remove(int node, int at) throws IOException, InterruptedException {
    Question<?> removal =
        cluster ->
            cluster
                .status()
                .thenCompose(status ->
                    hasRole(status, node, Role.values())
                        ? cluster.remove("n" + node).thenApply(done -> true)
                        : CompletableFuture.completedFuture(true));
    var _ = insist(at, "removing n" + node, removal);
    await(
        at,
        "n" + node + " to leave",
        status -> status.leader().isPresent() && !hasRole(status, node, Role.values()));
    node(node).kill();
  }

  /** Restarts a node at its other peer address, and waits until the node {@code at} lists that. */
  void move(int node, int at) throws IOException, InterruptedException {
    node(node).kill();
    boolean away = moved.add(node);
    if (!away) {
      moved.remove(node);
    }
    start(node);
    String address = net.peerAddress(node, away);
    await(
        at,
        "n" + node + " at " + address,
        status -> status.nodes().stream().anyMatch(each -> each.address().equals(address)));
  }

  /** Makes a node the leader. */
  void transferTo(int node) throws IOException, InterruptedException {
    await(
        node,
        "n" + node + " to lead",
        status -> {
          if (hasRole(status, node, Role.LEADER)) {
            return true;
          }
          var _ = ask(node, cluster -> cluster.transfer("n" + node));
          return false;
        });
  }

  /** A condition on the cluster's status. */
  @FunctionalInterface
  interface Expectation {
    boolean isMet(ClusterStatus status) throws InterruptedException;
  }

  /** Waits for up to a minute until the status at a node meets an expectation. */
  void await(int at, String what, Expectation expected) throws IOException, InterruptedException {
    var _ =
        Insist.on(
            "waiting for " + what,
            () -> {
              try {
                ClusterStatus status = ask(at, RemoteCluster::status);
                if (!expected.isMet(status)) {
                  throw new IOException("n" + at + " reports " + status);
                }
                return status;
              } catch (HoldfastException notYet) {
                throw new IOException(notYet.getMessage(), notYet);
              }
            });
  }

  /** Repeats a request for up to a minute until it succeeds. */
  private <T> T insist(int at, String what, Question<T> question)
      throws IOException, InterruptedException {
    return Insist.on(
        what,
        () -> {
          try {
            return ask(at, question);
          } catch (HoldfastException notYet) {
            throw new IOException(notYet.getMessage(), notYet);
          }
        });
  }

  private static boolean hasRole(ClusterStatus status, int node, Role... roles) {
    return status.nodes().stream()
        .anyMatch(each -> each.name().equals("n" + node) && List.of(roles).contains(each.role()));
  }

  /** Keeps the directory itself, which can be a mount point. */
  private static void delete(Path directory) throws IOException {
    if (!Files.exists(directory)) {
      return;
    }
    try (Stream<Path> all = Files.walk(directory)) {
      for (Path each : all.skip(1).sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(each);
      }
    }
  }

  /**
   * Restores all links, resumes paused nodes and starts stopped ones, so that later episodes do not
   * report the same failure again.
   *
   * @return the nodes that were unexpectedly down
   */
  List<String> restore() throws InterruptedException {
    net.heal(false);
    var wrong = new ArrayList<String>();
    for (int node = 1; node <= NODES; node++) {
      try {
        if (!node(node).endsWithin(Duration.ZERO)) {
          node(node).resume();
          continue;
        }
        wrong.add("n" + node + " was down, ended with " + node(node).awaitEnd(Duration.ZERO));
        bringBack(node, wrong);
      } catch (IOException | RuntimeException again) {
        wrong.add("n" + node + " does not come back: " + again.getMessage());
      }
    }
    return wrong;
  }

  private void bringBack(int node, List<String> wrong) throws IOException, InterruptedException {
    try {
      start(node);
    } catch (ServerProcess.DidNotStartException refused) {
      wrong.add("n" + node + " did not start again: " + refused.getMessage());
      replace(node);
    }
  }

  /** Returns the exit code of {@code cluster status --check} at a node. */
  int check(int at) throws IOException, InterruptedException {
    var command = new ProcessBuilder(ServerProcess.command("cluster", "status", "--check"));
    command.environment().put("HOLDFAST_URL", url(at));
    return command
        .redirectErrorStream(true)
        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
        .start()
        .waitFor();
  }

  /** A request to the cluster. */
  @FunctionalInterface
  interface Question<T> {
    CompletionStage<T> of(RemoteCluster cluster);
  }

  <T> T ask(int at, Question<T> question) throws InterruptedException {
    var options =
        RemoteOptions.to(url(at))
            .scheduler(scheduler)
            .requestTimeout(Duration.ofSeconds(4))
            .connectTimeout(Duration.ofSeconds(2))
            .build();
    try (var cluster = RemoteCluster.connect(options, scheduler)) {
      return Waiting.on(question.of(cluster));
    }
  }

  /** Returns the leader's number as any node reports it, or empty if none does. */
  Optional<Integer> leader() throws InterruptedException {
    for (int node = 1; node <= NODES; node++) {
      @Nullable ClusterStatus status = status(node);
      if (status != null && status.leader().isPresent()) {
        // A node that is added again keeps its name, but gets a new number in the member list.
        return status.leader().map(leader -> Integer.valueOf(leader.name().substring(1)));
      }
    }
    return Optional.empty();
  }

  private @Nullable ClusterStatus status(int node) throws InterruptedException {
    try {
      return ask(node, RemoteCluster::status);
    } catch (HoldfastException away) {
      return null;
    }
  }

  /** Waits until every node is ready, and has applied what any node has applied by now. */
  void awaitCaughtUp() throws IOException, InterruptedException {
    long index =
        insist(1, "reading the status", RemoteCluster::status).nodes().stream()
            .mapToLong(each -> each.applied())
            .max()
            .orElseThrow();
    await(
        1,
        "every node to reach entry " + index,
        status ->
            status.nodes().stream().allMatch(each -> each.ready() && each.applied() >= index));
  }

  /** Checks that every node reports three responding voters, and otherwise returns the reason. */
  String trouble() throws InterruptedException {
    for (int node = 1; node <= NODES; node++) {
      ClusterStatus status = status(node);
      if (status == null) {
        return "n" + node + " does not tell";
      }
      boolean whole =
          status.nodes().size() == NODES
              && status.leader().isPresent()
              && status.nodes().stream()
                  .allMatch(each ->
                      each.answers()
                          && (each.role() == Role.LEADER || each.role() == Role.FOLLOWER));
      if (!whole) {
        return "n" + node + " tells " + status;
      }
    }
    return "";
  }

  @Override
  public void close() throws IOException {
    for (ServerProcess node : nodes.values()) {
      try {
        node.kill();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
    net.close();
    scheduler.close();
  }
}
