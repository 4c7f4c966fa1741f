package io.holdfast.raft.internal.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.IndeterminateException;
import io.holdfast.kv.Operation;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.WriteOptions;
import io.holdfast.kv.internal.MessageId;
import io.holdfast.kv.internal.engine.command.Command;
import io.holdfast.kv.internal.engine.command.Outcome;
import io.holdfast.kv.internal.engine.store.LocalStore;
import io.holdfast.raft.internal.options.LogSettings;
import io.holdfast.simulation.support.LogText;
import io.holdfast.testkit.Eventually;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What callers see while a cluster of three has lost its leader, with the default time-outs. */
@Tag("G33")
@Timeout(value = 120, unit = TimeUnit.SECONDS)
@Tag("extended")
class FailOverTest {
  private static final Duration LONG = Duration.ofSeconds(30);

  /** Guarantee G33. */
  private static final Duration RESUMED = Duration.ofSeconds(3);

  private static final Duration REQUEST = Duration.ofSeconds(5);

  @TempDir Path folder = Path.of("");
  private TestCluster nodes;

  @BeforeEach
  void start() throws Exception {
    nodes =
        new TestCluster(folder, 3, LogSettings.DEFAULT.electionTimeout())
            .begin(options -> options.requestTimeout(REQUEST));
    nodes.createBucket("B");
  }

  @AfterEach
  void stop() {
    nodes.close();
  }

  private void open(String name) {
    nodes.open(number(name), options -> options.requestTimeout(REQUEST));
  }

  private static int number(String name) {
    return Integer.parseInt(name.substring(1));
  }

  private LocalStore store(String name) {
    return nodes.node(name).store();
  }

  private String leader() throws Exception {
    return "n" + nodes.leader();
  }

  /** One caller: each of its keys once, in order. */
  private final class Caller {
    final List<Integer> written = new ArrayList<>();
    final Set<Integer> refused = new HashSet<>();
    final Set<Integer> unknown = new HashSet<>();
    final AtomicBoolean enough = new AtomicBoolean();
    final Bucket bucket;
    final String name;
    final String node;
    long longest;
    final CompletableFuture<Void> done;

    Caller(String at, int round) throws InterruptedException {
      name = at + "-" + round;
      node = at;
      bucket = store(at).bucket("B");
      done = CompletableFuture.runAsync(this::run);
    }

    private void run() {
      long last = System.nanoTime();
      for (int i = 0; !enough.get(); i++) {
        try {
          bucket.put(name + "-" + i, "v");
          written.add(i);
          long now = System.nanoTime();
          longest = Math.max(longest, now - last);
          last = now;
        } catch (IndeterminateException e) {
          unknown.add(i);
        } catch (HoldfastException e) {
          refused.add(i);
        } catch (InterruptedException e) {
          Thread.currentThread().interrupt();
          return;
        }
      }
    }

    void check(Set<String> keys) {
      for (int i : written) {
        assertTrue(keys.contains(name + "-" + i), () -> "lost: " + name + "-" + i);
      }
      for (int i : refused) {
        assertTrue(!keys.contains(name + "-" + i), () -> "refused, and there: " + name + "-" + i);
      }
    }
  }

  @Test
  @Tag("G6")
  void shouldQueueWritesDuringALeaderFailoverAndLoseNone() throws Exception {
    for (int round = 0; round < 3; round++) {
      String gone = leader();
      var callers = new ArrayList<Caller>();
      for (String name : nodes.addresses().keySet()) {
        if (!name.equals(gone)) {
          callers.add(new Caller(name, round));
        }
      }
      for (Caller each : callers) {
        store(each.node).bucket("B").put("warm", "v");
      }

      store(gone).close();
      long lost = System.nanoTime();
      for (Caller each : callers) {
        store(each.node).bucket("B").put("after", "v");
      }
      long resumed = System.nanoTime() - lost;
      for (Caller each : callers) {
        each.enough.set(true);
        each.done.get(LONG.toSeconds(), TimeUnit.SECONDS);
      }

      assertTrue(resumed < RESUMED.toNanos(), () -> "resumed after " + resumed / 1_000_000 + " ms");
      var keys = new HashSet<>(callers.get(0).bucket.keys().items());
      for (Caller each : callers) {
        each.check(keys);
        assertEquals(Set.of(), each.refused, "refused although a leader came in time");
        assertTrue(each.longest < RESUMED.toNanos(), "no write for " + each.longest + " ns");
      }
      open(gone);
    }
  }

  /** A node's clock starts with its process, but a client's timeout counts in the log's time. */
  @Test
  void shouldAcceptWritesWithDeadlinesOnARestartedNode() throws Exception {
    var allowed = Duration.ofMillis(500);
    String leader = leader();
    Eventually.until(
        LONG,
        "a cluster that is older than what is allowed and a start",
        () -> store(leader).leaseNow().nanos() > Duration.ofSeconds(3).toNanos());
    for (String name : nodes.addresses().keySet()) {
      if (!name.equals(leader)) {
        store(name).close();
        open(name);
      }
    }
    store(leader).bucket("B").put("k", "v");

    for (String name : nodes.addresses().keySet()) {
      LocalStore store = store(name);
      assertTrue(store.bucket("B").get("k").isPresent());
      var write =
          new Command.Write(
              "B",
              List.of(),
              List.of(Operation.Put.of(name, Bytes.utf8("v"))),
              MessageId.NONE,
              store.leaseNow().plusNanos(allowed.toNanos()));
      var outcome = store.submit(write).get(LONG.toSeconds(), TimeUnit.SECONDS);

      assertInstanceOf(Outcome.Written.class, outcome, name);
    }
  }

  @Test
  @Tag("G6")
  void shouldRejectWritesWithinTheTimeoutWithoutAQuorum() throws Exception {
    Bucket alone = store("n1").bucket("B");
    store("n2").close();
    store("n3").close();
    // If this node was the leader, writes that it accepted before it noticed have an unknown
    // outcome.
    HoldfastException first = assertThrows(HoldfastException.class, () -> alone.put("k", "v"));
    assertTrue(first instanceof UnavailableException || first instanceof IndeterminateException);
    long began = System.nanoTime();

    assertThrows(UnavailableException.class, () -> alone.put("k", "v"));
    assertThrows(UnavailableException.class, () -> alone.get("k"));

    long took = System.nanoTime() - began;
    assertTrue(took < REQUEST.multipliedBy(2).toNanos(), () -> took / 1_000_000 + " ms");
  }

  @Test
  @Tag("G6")
  void shouldApplyQueuedWritesWhenAQuorumReturns() throws Exception {
    Bucket alone = store("n1").bucket("B");
    store("n2").close();
    store("n3").close();
    Eventually.until(
        LONG,
        "a node that knows no leader",
        () -> {
          var before = assertThrows(HoldfastException.class, () -> alone.put("before", "v"));
          return before instanceof UnavailableException;
        });
    CompletableFuture<Long> held =
        alone.putAsync("held", Bytes.utf8("v"), WriteOptions.DEFAULT).toCompletableFuture();
    CompletableFuture<?> read = alone.getAsync("held").toCompletableFuture();

    open("n2");

    held.get(LONG.toSeconds(), TimeUnit.SECONDS);
    read.get(LONG.toSeconds(), TimeUnit.SECONDS);
    assertTrue(alone.get("held").isPresent());
  }

  @Test
  void shouldLogNoErrorWhenTheLeaderIsRestarted() throws Exception {
    int leader = nodes.leader();
    var bucket = TestCluster.once(() -> nodes.store(1 + leader % 3).bucket("B"));
    try (var log = new LogText()) {
      nodes.stop(leader);
      TestCluster.putOrFind(bucket, "k", "v");
      open("n" + leader);

      assertTrue(TestCluster.once(() -> nodes.store(leader).bucket("B").get("k")).isPresent());
      assertEquals(0, log.lines("ERROR"), log::all);
    }
  }
}
