package io.holdfast.cli.faults;

import io.holdfast.simulation.history.Kept;
import io.holdfast.simulation.history.Linearizable;
import io.holdfast.simulation.history.Op;
import io.holdfast.simulation.history.Op.Kind;
import io.holdfast.simulation.history.Op.Outcome;
import io.holdfast.simulation.history.Revisions;
import io.holdfast.simulation.history.Watched;
import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.api.KeyValueConfiguration;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * One bucket, eight clients and a watcher at each node, while faults come and go; then everything
 * is read from every node and checked. Confined to the thread that runs the mix.
 */
final class Episode {
  private static final long CONVERGE_NANOS = TimeUnit.SECONDS.toNanos(60);

  /** For each library, one client at each node and one that fails over. */
  private static final int CLIENTS = 2 * FaultCluster.NODES + 2;

  private final FaultCluster cluster;
  private final String bucket;
  private final List<MixClient> clients;
  private final List<Thread> threads = new ArrayList<>();
  private final List<MixWatcher> watchers;
  private final AtomicBoolean over = new AtomicBoolean();
  private final List<Op> history = new ArrayList<>();
  private final List<String> violations = new ArrayList<>();

  Episode(FaultCluster cluster, int number, long seed) throws IOException, InterruptedException {
    this.cluster = cluster;
    this.bucket = "E" + number;
    makeBucket();
    var opening = new ArrayList<Callable<MixClient>>();
    // Distance slows each client, and only concurrent calls at one node can overlap.
    int count = cluster.net().isDistant() ? 3 * CLIENTS : CLIENTS;
    for (int i = 0; i < count; i++) {
      int node = i % CLIENTS / 2;
      List<String> urls =
          node < FaultCluster.NODES ? List.of(cluster.url(1 + node)) : urls(i % FaultCluster.NODES);
      boolean jnats = i % 2 == 0;
      String name = "c" + i;
      long own = seed * 31 + i;
      opening.add(() -> {
        MixStore store = jnats ? JnatsCalls.on(urls, bucket) : HoldfastCalls.on(urls, bucket);
        return new MixClient(name, store, own);
      });
    }
    clients = Together.all(opening);
    for (MixClient client : clients) {
      var thread = new Thread(() -> client.run(over::get), client.name());
      thread.setDaemon(true);
      threads.add(thread);
    }
    var watching = new ArrayList<Callable<MixWatcher>>();
    for (int node = 1; node <= FaultCluster.NODES; node++) {
      String name = "watcher at n" + node;
      String url = cluster.url(node);
      watching.add(() -> Insist.on(name, () -> new MixWatcher(name, List.of(url), bucket)));
    }
    watchers = Together.all(watching);
  }

  /** Returns the addresses of the proxies, so that the faults of client links enter the history. */
  private List<String> urls(int first) {
    var urls = new ArrayList<String>();
    for (int i = 0; i < FaultCluster.NODES; i++) {
      urls.add("nats://" + cluster.net().advertised(1 + (first + i) % FaultCluster.NODES));
    }
    return urls;
  }

  private void makeBucket() throws IOException, InterruptedException {
    Connection connection = JnatsCalls.connect(urls(0));
    try {
      Insist.on(
          "making a bucket",
          () ->
              connection
                  .keyValueManagement()
                  .create(
                      KeyValueConfiguration.builder().name(bucket).maxHistoryPerKey(64).build()));
      for (int node = 1; node <= FaultCluster.NODES; node++) {
        String url = cluster.url(node);
        // So that clients and watchers find it at once.
        Connection there = JnatsCalls.connect(List.of(url));
        Insist.on("finding the bucket", () -> there.keyValueManagement().getStatus(bucket));
        there.close();
      }
    } finally {
      connection.close();
    }
  }

  void begin() {
    threads.forEach(Thread::start);
  }

  /**
   * Waits until the cluster has recovered and serves each client. Otherwise reports the problems.
   */
  List<String> settle() throws InterruptedException {
    var wrong = new ArrayList<String>();
    awaitWhole(wrong);
    try {
      cluster.awaitCaughtUp();
    } catch (IOException behind) {
      wrong.add(String.valueOf(behind.getMessage()));
    }
    awaitWrites(wrong);
    return wrong;
  }

  /** Ends the load, reads everything, and checks. */
  List<String> end() throws IOException, InterruptedException {
    over.set(true);
    for (Thread thread : threads) {
      thread.join();
    }
    for (MixClient client : clients) {
      history.addAll(client.history());
      client.close();
    }
    try {
      readAll();
      check();
    } finally {
      for (MixWatcher watcher : watchers) {
        watcher.close();
      }
    }
    removeBucket();
    return violations;
  }

  private void check() throws InterruptedException {
    violations.addAll(Linearizable.violations(history));
    violations.addAll(Revisions.violations(history));
    long last = history.stream().mapToLong(Op::revision).max().orElse(0);
    for (MixWatcher watcher : watchers) {
      if (!watcher.awaitRevision(last)) {
        violations.add(watcher.name() + " has not come to revision " + last + ", but " + watcher);
      }
      violations.addAll(Watched.violations(watcher.name(), 1, watcher.told(), history));
    }
  }

  private void removeBucket() throws IOException, InterruptedException {
    Connection connection = JnatsCalls.connect(urls(0));
    try {
      connection.keyValueManagement().delete(bucket);
    } catch (JetStreamApiException | IOException unanswered) {
      // It is left behind, and the next episode uses its own.
    } finally {
      connection.close();
    }
  }

  private void awaitWhole(List<String> wrong) throws InterruptedException {
    long end = System.nanoTime() + CONVERGE_NANOS;
    String trouble = cluster.trouble();
    while (!trouble.isEmpty()) {
      if (System.nanoTime() > end) {
        wrong.add("the cluster is not whole a minute after the last fault: " + trouble);
        return;
      }
      TimeUnit.MILLISECONDS.sleep(100); // polling interval; the loop is bounded
      trouble = cluster.trouble();
    }
  }

  /** A healthy cluster serves every client that keeps retrying, at any node. */
  private void awaitWrites(List<String> wrong) throws InterruptedException {
    long end = System.nanoTime() + CONVERGE_NANOS;
    Map<MixClient, Integer> before = new HashMap<>();
    clients.forEach(client -> before.put(client, client.acknowledged()));
    while (!before.isEmpty()) {
      before.entrySet().removeIf(each -> each.getKey().acknowledged() > each.getValue() + 1);
      if (System.nanoTime() > end) {
        before
            .keySet()
            .forEach(client ->
                wrong.add(
                    client.name()
                        + " can write nothing a minute after the cluster was whole again"));
        return;
      }
      TimeUnit.MILLISECONDS.sleep(20); // polling interval; the loop is bounded
    }
  }

  private void readAll() throws IOException, InterruptedException {
    var keys = new TreeSet<String>();
    history.forEach(op -> keys.add(op.key()));
    List<Op> cold = history.stream().filter(op -> op.key().startsWith("cold.")).toList();
    var nodes = new ArrayList<String>();
    for (int node = 1; node <= FaultCluster.NODES; node++) {
      nodes.add(cluster.url(node));
    }
    var reads = new FinalReads(nodes, bucket);
    try {
      history.addAll(reads.of(keys));
    } finally {
      reads.close();
    }
    for (int node = 1; node <= FaultCluster.NODES; node++) {
      String reader = FinalReads.reader(node);
      var held = new HashMap<String, String>();
      for (Op op : history) {
        String value = op.value();
        if (op.client().equals(reader) && op.key().startsWith("cold.") && value != null) {
          held.put(op.key(), value);
        }
      }
      violations.addAll(Kept.violations("n" + node, held, cold));
    }
  }

  List<Op> history() {
    return history;
  }

  /** The longest time without an acknowledged write, in milliseconds. */
  long longestOutageMillis() {
    long[] ends =
        history.stream()
            .filter(op -> op.outcome() == Outcome.OK && op.kind() != Kind.GET)
            .mapToLong(Op::ended)
            .sorted()
            .toArray();
    long longest = 0;
    for (int i = 1; i < ends.length; i++) {
      longest = Math.max(longest, ends[i] - ends[i - 1]);
    }
    return longest / 1_000_000;
  }

  Map<Outcome, Long> outcomes() {
    var counts = new HashMap<Outcome, Long>();
    history.forEach(op -> counts.merge(op.outcome(), 1L, Long::sum));
    return counts;
  }
}
