package io.holdfast.cli.faults;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.simulation.support.Seeds;
import io.holdfast.simulation.support.TestDepth;
import io.holdfast.support.ServerProcess;
import io.holdfast.testkit.Eventually;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Breaks links and files at random, and restarts a random node whenever {@code cluster status
 * --check} passes. {@code -Dholdfast.rounds} and {@code -Dholdfast.seed} select the faults.
 */
@Tag("soak")
@Timeout(3600)
class RestartCheckIT {
  private static final Duration LONG = Duration.ofSeconds(60);
  private static final int ROUNDS = Integer.getInteger("holdfast.rounds", TestDepth.of(6, 60));
  private static final String INCLUDE = "include limits.conf\n";
  private static final String VALID = "max_connections: 1000\n";

  private enum Change {
    NONE,
    VALID_EDIT,
    ONE_WAY,
    BOTH_WAYS,
    TYPO,
    MISSING_INCLUDE
  }

  private record Result(int exitCode, String text) {}

  private final long seed = Seeds.first();
  private final Random random = new Random(seed);
  private final Map<Integer, ServerProcess> nodes = new ConcurrentHashMap<>();
  private FaultNet net;

  @TempDir Path directory;

  @AfterEach
  void stop() throws Exception {
    for (ServerProcess node : nodes.values()) {
      node.kill();
    }
    net.close();
  }

  @Test
  void shouldSurviveAnyRestartThatTheCheckAllows() throws Exception {
    net = FaultNet.open(directory);
    repair();
    var starts = new ArrayList<Callable<ServerProcess>>();
    for (int node : List.of(1, 2, 3)) {
      starts.add(() -> start(node));
    }
    var _ = Together.all(starts);
    awaitCheck(1);
    assertEquals(0, run(1, "kv add orders --timeout 30s").exitCode());

    var changes = new ArrayList<Change>();
    int restarts = 0;
    for (int round = 0; round < ROUNDS; round++) {
      if (changes.isEmpty()) {
        changes.addAll(List.of(Change.values()));
      }
      String what = "seed " + seed + ": " + apply(changes.remove(random.nextInt(changes.size())));
      int asked = anyNode();
      if (run(asked, "cluster status --check").exitCode() == 0) {
        restart(anyNode(), what);
        restarts++;
      } else if (!what.matches(".*(NONE|VALID_EDIT).*")) {
        Result status = run(asked, "status");
        assertTrue(status.text().contains("error: "), what + ": " + status);
      }
      repair();
      awaitCheck(asked);
    }
    assertTrue(restarts > 0, "the check never passed");
  }

  private String apply(Change change) throws IOException {
    int node = anyNode();
    int other = 1 + (node + random.nextInt(2)) % FaultCluster.NODES;
    switch (change) {
      case NONE -> {}
      case VALID_EDIT -> Files.writeString(file(node, "limits.conf"), "max_connections: 2000\n");
      case ONE_WAY -> net.link(node, other).partition();
      case BOTH_WAYS -> {
        net.link(node, other).partition();
        net.link(other, node).partition();
      }
      case TYPO -> Files.writeString(file(node, "limits.conf"), "max_connections: many\n");
      case MISSING_INCLUDE -> Files.delete(file(node, "limits.conf"));
    }
    return change + " at n" + node + " and n" + other;
  }

  private void repair() throws IOException {
    net.heal(false);
    for (int node = 1; node <= FaultCluster.NODES; node++) {
      Files.createDirectories(file(node, ""));
      Files.writeString(file(node, "holdfast.conf"), INCLUDE);
      Files.writeString(file(node, "limits.conf"), VALID);
    }
  }

  private void restart(int node, String what) throws Exception {
    nodes.get(node).close();
    for (int other = 1; other <= FaultCluster.NODES; other++) {
      if (other != node) {
        Result put = run(other, "kv put orders a b --timeout 20s");
        assertEquals(0, put.exitCode(), what + ", without n" + node + ": " + put);
      }
    }
    var _ = start(node);
    awaitCheck(node);
  }

  private void awaitCheck(int node) throws Exception {
    Eventually.until(LONG, "the check", () -> run(node, "cluster status --check").exitCode() == 0);
  }

  private ServerProcess start(int node) throws IOException {
    ServerProcess started =
        ServerProcess.startUnder(
            List.of("env", "JDK_JAVA_OPTIONS=-Djdk.net.hosts.file=" + net.hosts(node)),
            directory.resolve("n" + node),
            net.clientPort(node),
            "--config=" + file(node, "holdfast.conf"),
            "--host=" + net.host(node),
            "--node=n" + node,
            "--cluster=" + net.names(0),
            "--new-cluster");
    nodes.put(node, started);
    return started;
  }

  private Result run(int node, String words) throws IOException, InterruptedException {
    String line = words + " --url nats://" + net.host(node) + ":" + net.clientPort(node);
    Process process =
        new ProcessBuilder(ServerProcess.command(line.split(" ", -1)))
            .redirectErrorStream(true)
            .start();
    String text = new String(process.getInputStream().readAllBytes(), UTF_8);
    return new Result(process.waitFor(), text);
  }

  private int anyNode() {
    return 1 + random.nextInt(FaultCluster.NODES);
  }

  private Path file(int node, String name) {
    return directory.resolve("conf" + node).resolve(name);
  }
}
