package io.holdfast.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.jr.ob.JSON;
import io.holdfast.console.internal.inspect.Problem;
import io.holdfast.console.internal.inspect.Problem.Kind;
import io.holdfast.console.internal.inspect.Problems;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.cluster.ClusterStatus;
import io.holdfast.kv.cluster.ClusterStatus.NodeStatus;
import io.holdfast.kv.cluster.ClusterStatus.Role;
import io.holdfast.locks.Leases;
import io.holdfast.node.HoldfastNode;
import io.holdfast.testkit.Eventually;
import io.holdfast.testkit.OwnAddress;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Follows the remedies for nodes and restores, which end in a command that checks the result. */
@Timeout(180)
class NodeRepairsTest {
  private static final Duration LONG = Duration.ofSeconds(60);

  private final PrintStream realOut = System.out;
  private final ByteArrayOutputStream output = new ByteArrayOutputStream();
  private final List<HoldfastNode> started = new ArrayList<>();
  private String url = "";

  @TempDir Path directory;

  @BeforeEach
  void capture() {
    System.setOut(new PrintStream(output, true, UTF_8));
  }

  @AfterEach
  void stop() {
    System.setOut(realOut);
    started.forEach(HoldfastNode::halt);
  }

  @Test
  @Tag("extended")
  @Repairs({Kind.NO_LEADER, Kind.NODE_DOWN, Kind.NODE_CHANGING})
  void shouldReportDownOrJoiningNodesUntilTheyStart() throws Exception {
    List<InetSocketAddress> addresses = OwnAddress.choose().free(3);
    var peers = Map.of("n1", addresses.get(0), "n2", addresses.get(1));
    url = start(node("n1").cluster(peers).newCluster()).url().orElseThrow();
    HoldfastNode second = start(node("n2").cluster(peers).newCluster());
    awaitNoProblem();

    second.halt();
    for (Kind kind : List.of(Kind.NO_LEADER, Kind.NODE_DOWN)) {
      run(await(kind).command());
      assertTrue(output.toString(UTF_8).contains("n2"), output::toString);
    }
    start(node("n2").cluster(peers));
    awaitNoProblem();

    var third = addresses.get(2);
    assertEquals(
        0,
        run(
            "holdfast cluster add n3 %s:%d --json"
                .formatted(third.getHostString(), third.getPort())));
    String token = String.valueOf(JSON.std.mapFrom(output.toString(UTF_8)).get("token"));
    String check = await(Kind.NODE_CHANGING).command();
    start(node("n3").join(token));
    awaitNoProblem();
    assertEquals(0, run(check));
  }

  /** These faults need a full or slow disk, so the status of the nodes is made up. */
  @Test
  @Repairs({Kind.NODE_NOT_READY, Kind.NODE_LAGGING, Kind.NODE_SLOW_DISK})
  void shouldSuggestACommandThatSucceedsForEachNodeProblem() throws Exception {
    var problems = new Problems();
    problems.checkNodes(
        new ClusterStatus(
            "c",
            1,
            1,
            List.of(
                new NodeStatus("n1", 1, 0, "a:1", Role.LEADER, true, 9_000, "", "", true, true),
                new NodeStatus("n2", 2, 0, "a:2", Role.FOLLOWER, true, 9_000, "", "", false),
                new NodeStatus("n3", 3, 0, "a:3", Role.FOLLOWER, true, 1, "", "", true))));
    problems.addRefusal("standalone", "the disk is full");
    var peers = Map.of("n1", OwnAddress.choose().free(1).get(0));
    url = start(node("n1").cluster(peers).newCluster()).url().orElseThrow();
    awaitNoProblem();

    assertEquals(4, problems.list().size());
    for (Problem problem : problems.list()) {
      assertEquals(0, run(problem.command()), problem.command());
    }
  }

  @Test
  @Repairs(Kind.LOCK_DELAY)
  void shouldClearThePostRestoreLockDelayWithTheRecoverCommand() throws Exception {
    Path backup = directory.resolve("backup");
    Path data = directory.resolve("data");
    HoldfastNode old = start(HoldfastNode.builder().memory());
    try (var leases = Leases.on(old.store())) {
      leases.grant(Duration.ofDays(1));
      old.backup(backup);
    }
    assertEquals(0, Holdfast.run("restore", backup.toString(), "--data=" + data, "--yes"));
    assertTrue(
        output.toString(UTF_8).contains("'leases' accepts owned keys 1d after"), output::toString);
    HoldfastNode delayed = start(HoldfastNode.builder().data(data).listen(0));
    url = delayed.url().orElseThrow();

    Listed problem = await(Kind.LOCK_DELAY);
    assertEquals("leases", problem.bucket());
    delayed.close();
    assertEquals(0, Holdfast.run("recover", "--data=" + data, "--lock-delay=0s", "--yes"));
    HoldfastNode recovered = start(HoldfastNode.builder().data(data).listen(0));
    url = recovered.url().orElseThrow();

    assertEquals(0, run(problem.command()));
    try (var leases = Leases.on(recovered.store())) {
      assertTrue(leases.grant(LONG).put("uploads.7", Bytes.EMPTY) > 0);
    }
  }

  private record Listed(String bucket, String command) {}

  private HoldfastNode.Builder node(String name) {
    return HoldfastNode.builder().data(directory.resolve(name)).node(name).listen(0);
  }

  private HoldfastNode start(HoldfastNode.Builder builder) {
    HoldfastNode node = builder.start();
    started.add(node);
    return node;
  }

  private void awaitNoProblem() throws Exception {
    Eventually.until(LONG, "no problems", () -> run("holdfast status") == 0);
  }

  /** Returns the last listed problem of a kind. */
  private Listed await(Kind kind) throws Exception {
    var found = new HashMap<Object, Listed>();
    Eventually.until(
        LONG,
        kind.id(),
        () -> {
          run("holdfast status --json");
          if (output.size() > 0) {
            for (Object each : (List<?>) JSON.std.mapFrom(output.toString(UTF_8)).get("problems")) {
              var fields = (Map<?, ?>) each;
              found.put(
                  fields.get("kind"),
                  new Listed(
                      String.valueOf(fields.get("bucket")), String.valueOf(fields.get("command"))));
            }
          }
          return found.containsKey(kind.id());
        });
    return found.get(kind.id());
  }

  private int run(String command) {
    output.reset();
    return Holdfast.run((command.substring("holdfast ".length()) + " --url=" + url).split(" ", -1));
  }
}
