package io.holdfast.cli.drill;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.HoldfastException;
import io.holdfast.net.remote.RemoteOptions;
import io.holdfast.net.remote.RemoteStore;
import io.holdfast.simulation.support.Seeds;
import io.holdfast.testkit.Eventually;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs random procedures of the runbook, and slips in them, on server processes under load. {@code
 * -Dholdfast.drill.procedures} sets their number, and {@code -Dholdfast.drill.seed} repeats their
 * order.
 */
@Tag("soak")
@Tag("G13")
@Tag("G32")
@Tag("G46")
class OperatorDrillIT {
  private static final int PROCEDURES = Integer.getInteger("holdfast.drill.procedures", 100);
  private static final long SEED = Long.getLong("holdfast.drill.seed", Seeds.first());

  /** Few, because a restore erases the differences between the nodes' command lines. */
  private static final int PER_CLUSTER = 7;

  private static final Duration LONG = Duration.ofSeconds(60);
  private static final String REBUILD = " --yes --lock-delay " + DrillLoad.TTL.toSeconds() + "s";

  private enum Procedure {
    RESTART(1, 5),
    MOVE(1, 5),
    ADD(1, 4),
    REMOVE(4, 5),
    HEAL(3, 5),
    START_EMPTY_WITHOUT_HEAL(3, 5),
    RESTORE_IN_PLACE_OF_HEAL(3, 5),
    START_COPY(3, 5),
    LIST_TWO_STORES(1, 5),
    RESTORE(1, 5),
    RECOVER(1, 5);

    final int minNodes;
    final int maxNodes;

    Procedure(int minNodes, int maxNodes) {
      this.minNodes = minNodes;
      this.maxNodes = maxNodes;
    }
  }

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path folder;

  private final List<DrillNode> nodes = new CopyOnWriteArrayList<>();
  private Random random;
  private Operator operator;
  private int created;

  static IntStream clusters() {
    return IntStream.range(0, (PROCEDURES + PER_CLUSTER - 1) / PER_CLUSTER);
  }

  @AfterEach
  void stop() {
    nodes.forEach(DrillNode::kill);
  }

  @ParameterizedTest
  @MethodSource("clusters")
  @Timeout(1_200)
  void shouldEndEveryProcedureInOneHealthyCluster(int cluster) throws Exception {
    int founders = 1 + 2 * (cluster % 3);
    System.out.printf(
        "drill: seed %d, cluster %d of %d nodes, in %s%n", SEED, cluster, founders, folder);
    random = new Random(new SplittableRandom(SEED + cluster).nextLong());
    operator = new Operator(nodes, new Random(random.nextLong()), folder);
    for (int i = 0; i < founders; i++) {
      nodes.add(newNode());
    }
    nodes.forEach(node -> node.listing(nodes));
    operator.settle();
    try (var load = new DrillLoad(nodes)) {
      load.verify();
      for (int i = 0; i < PER_CLUSTER; i++) {
        Procedure procedure = choose();
        DrillNode node = random.nextBoolean() ? nodes.get(0) : any(nodes);
        System.out.printf("drill: %s on %s of %d nodes%n", procedure, node.name, nodes.size());
        begin(procedure, node, load);
        operator.startStopped();
        if (random.nextBoolean()) {
          Eventually.pass(Duration.ofMillis(random.nextInt(4_000)));
          any(nodes).kill();
        }
        operator.settle();
        load.verify();
        for (DrillNode each : nodes) {
          assertFalse(each.hasReportedATwin(), each.name);
        }
        System.out.println("drill:   passed, with " + load);
      }
    }
  }

  private Procedure choose() {
    int size = nodes.size();
    return size == 1 && random.nextBoolean()
        ? Procedure.ADD
        : any(
            Stream.of(Procedure.values())
                .filter(each -> each.minNodes <= size && size <= each.maxNodes)
                .toList());
  }

  /** Takes the steps before the nodes are started again. */
  private void begin(Procedure procedure, DrillNode node, DrillLoad load) throws Exception {
    switch (procedure) {
      case RESTART -> node.kill();
      case MOVE -> {
        node.kill();
        node.changeAddress();
        node.listing(nodes);
      }
      case ADD -> {
        do {
          add();
        } while (nodes.size() < 3);
      }
      case REMOVE -> {
        operator.run("cluster remove " + node.name + operator.urls(), "has no node");
        node.lose();
        nodes.remove(node);
      }
      case HEAL -> {
        node.lose();
        String token = operator.heal(node);
        if (random.nextBoolean()) {
          node.joining(token);
        }
      }
      case START_EMPTY_WITHOUT_HEAL -> node.lose();
      case RESTORE_IN_PLACE_OF_HEAL -> restoreBesideTheOthers(node);
      case START_COPY -> startCopy(node);
      case LIST_TWO_STORES -> listTwoStores(node);
      case RESTORE -> {
        Path backup = backUp();
        loseAllBut(nodes.get(0), load);
        restore(backup, nodes.get(0));
      }
      case RECOVER -> {
        loseAllBut(node, load);
        recover(node);
      }
    }
  }

  private void recover(DrillNode node) throws Exception {
    Path previous = node.data.resolve("before-recovery");
    if (Files.exists(previous)) {
      Files.move(previous, Files.createTempDirectory(folder, "old").resolve("data"));
    }
    operator.run("recover --data " + node.data + REBUILD, "has already been recovered");
  }

  private void startCopy(DrillNode node) throws Exception {
    DrillNode copy = node.copy(Files.createTempDirectory(folder, "copy"));
    try {
      copy.start();
      Eventually.until(LONG, "the refusal", () -> !copy.isRunning());
      String refusal = copy.refusal().orElseThrow();
      assertTrue(refusal.contains("is running at " + node.peerAddress()), refusal);
    } finally {
      copy.kill();
    }
  }

  /** Makes a staging copy, whose address a client and the operator list beside production's. */
  private void listTwoStores(DrillNode node) throws Exception {
    DrillNode staging = node.copy(Files.createTempDirectory(folder, "staging"));
    recover(staging);
    var options = RemoteOptions.to(node.url(), staging.url()).ignoreLeader().build();
    try (var store = RemoteStore.connect(options)) {
      var onlyInProduction = BucketConfig.of("after-copy-" + UUID.randomUUID());
      Bucket bucket =
          Eventually.once(
              LONG, HoldfastException.class, () -> store.openOrCreateBucket(onlyInProduction));
      staging.start();
      Eventually.until(LONG, "the staging server", staging::isListening);
      for (String command : List.of("status", "cluster status --check")) {
        String report = staging.url() + " serves";
        var result = operator.run(command + operator.urls() + "," + staging.url(), report);
        assertTrue(result.code() != 0 && result.text().contains(report), result::text);
      }
      if (nodes.size() >= 3) {
        node.kill();
        Eventually.once(LONG, HoldfastException.class, () -> bucket.put("key", "production"));
      }
    } finally {
      staging.kill();
    }
  }

  private void add() throws Exception {
    DrillNode node = newNode();
    var added =
        operator.run(
            "cluster add " + node.name + " " + node.peerAddress() + operator.urls(),
            "cluster heal");
    node.joining(added.code() == 0 ? added.token() : operator.heal(node));
    nodes.add(node);
  }

  /** No other node is killed before the refusal, because only a running node can object. */
  private void restoreBesideTheOthers(DrillNode node) throws Exception {
    restore(backUp(), node);
    if (!node.listsOnlyItself()) {
      node.listing(nodes);
    }
    node.start();
    Eventually.until(LONG, "the refusal", () -> !node.isRunning());
    operator.settle();
  }

  private Path backUp() throws Exception {
    Path backup = Files.createTempDirectory(folder, "backup").resolve("file");
    operator.run("backup " + backup + operator.urls(), "exists");
    return backup;
  }

  private void restore(Path backup, DrillNode node) throws Exception {
    do {
      node.lose();
    } while (operator
            .run("restore " + backup + " --data " + node.data + REBUILD, "use a new or empty")
            .code()
        != 0);
  }

  private void loseAllBut(DrillNode survivor, DrillLoad load) throws IOException {
    stop();
    load.rollBack();
    for (DrillNode node : nodes) {
      node.listing(nodes);
      if (!node.equals(survivor)) {
        node.lose();
      }
    }
  }

  private DrillNode newNode() throws IOException {
    return new DrillNode("n%02d".formatted(++created), folder);
  }

  private <T> T any(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
