package io.holdfast.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.support.ClusterProcesses;
import io.holdfast.testkit.Eventually;
import io.nats.client.KeyValue;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Each node is stopped in turn, as for a new release, while unmodified jnats clients write. */
@Timeout(value = 180, unit = TimeUnit.SECONDS)
@Tag("soak")
class RollingRestartIT {
  private static final Logger log = LoggerFactory.getLogger(RollingRestartIT.class);
  private static final Duration LONG = Duration.ofSeconds(30);

  /** The longest acceptable wait: many times a leadership transfer on a busy machine. */
  private static final Duration PATIENCE = Duration.ofSeconds(15);

  private static final int WRITES_BETWEEN = 20;

  @TempDir Path directory = Path.of("");
  private ClusterProcesses cluster;
  private final List<SharedCounter> writers = new ArrayList<>();
  private final List<Thread> threads = new ArrayList<>();

  @BeforeEach
  void start() throws Exception {
    cluster = ClusterProcesses.start(directory);
    cluster.awaitReady();
    KeyValue made = ClusterProcesses.bucket(cluster.connect(1, 2, 3), 1);
    Eventually.until(LONG, "a counter", () -> SharedCounter.created(made));
    write("w1", cluster.connect(1, 2, 3).keyValue("B"));
    write("w2", cluster.connect(2, 3, 1).keyValue("B"));
    write("w3", cluster.connect(3, 1, 2).keyValue("B"));
  }

  private void write(String name, KeyValue kv) {
    var writer = new SharedCounter(name, kv, PATIENCE);
    var thread = new Thread(writer, name);
    writers.add(writer);
    threads.add(thread);
    thread.start();
  }

  @AfterEach
  void stop() throws Exception {
    writers.forEach(SharedCounter::stop);
    for (Thread thread : threads) {
      thread.join(PATIENCE.toMillis());
    }
    cluster.close();
  }

  @Test
  void shouldServeThroughARollingRestartAndLoseNothing() throws Exception {
    awaitWrites();
    // The leader is stopped twice: first the original one, and later its successor.
    int first = cluster.leader(1);
    restart(first);
    for (int node : ClusterProcesses.NODES) {
      if (node != first) {
        restart(node);
      }
    }

    writers.forEach(SharedCounter::stop);
    for (Thread thread : threads) {
      thread.join(PATIENCE.toMillis());
    }
    writers.forEach(SharedCounter::check);
    long total = writers.stream().mapToLong(SharedCounter::done).sum();
    for (int node : ClusterProcesses.NODES) {
      var seen = SharedCounter.read(cluster.connect(node).keyValue("B"));
      for (SharedCounter writer : writers) {
        assertEquals(writer.done(), seen.of(writer.name()), writer.name() + " at node " + node);
      }
      // One revision made the key, each other one is one increment: none was written twice.
      assertEquals(total + 1, seen.revision(), "revision at node " + node);
    }
  }

  private void restart(int node) throws Exception {
    int leader = cluster.leader(node);
    writers.forEach(SharedCounter::forgetLongest);
    cluster.server(node).close();
    awaitWrites();
    Duration longest =
        writers.stream().map(SharedCounter::longest).max(Duration::compareTo).orElseThrow();
    log.info(
        "n{} stopped while n{} led: the longest increment took {} ms",
        node,
        leader,
        longest.toMillis());
    cluster.restart(node);
    cluster.awaitPage(node, "/readyz", 200);
    awaitWrites();
  }

  /** Waits for progress of each writer, so that nodes stop and start under load. */
  private void awaitWrites() throws Exception {
    for (SharedCounter writer : writers) {
      long from = writer.done();
      try {
        Eventually.until(
            LONG,
            "further writes",
            () -> {
              writer.check();
              return writer.done() >= from + WRITES_BETWEEN;
            });
      } catch (AssertionError e) {
        throw new AssertionError(e.getMessage() + "; " + writers, e);
      }
    }
  }
}
