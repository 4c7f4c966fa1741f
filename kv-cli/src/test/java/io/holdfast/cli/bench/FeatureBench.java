package io.holdfast.cli.bench;

import io.holdfast.cli.bench.jnats.NatsTarget;
import io.holdfast.cli.support.ProcessWorkspace;
import io.holdfast.config.ConfigView;
import io.holdfast.config.ConfigWriter;
import io.holdfast.election.Elections;
import io.holdfast.election.PartitionWorker;
import io.holdfast.election.Partitions;
import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.Entry;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.Watch;
import io.holdfast.kv.WatchListener;
import io.holdfast.kv.WatchOptions;
import io.holdfast.locks.Group;
import io.holdfast.locks.Leases;
import io.holdfast.locks.Locks;
import io.holdfast.net.remote.RemoteOptions;
import io.holdfast.net.remote.RemoteStore;
import io.holdfast.schedule.Job;
import io.holdfast.schedule.Jobs;
import io.holdfast.testkit.Eventually;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/**
 * Compares the CPU time of each feature at two sizes, through the Java client, the command line and
 * the agent. The result of an operation that is marked "all" grows with the size.
 */
final class FeatureBench {
  /** There is one lock, member, job or partition for this many keys. */
  private static final int KEYS_PER_ITEM = 30;

  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final Bytes VALUE = Bytes.utf8("a value of usual size");

  private final KeyValueStore store;
  private final Frontends via;
  private final CostMeter meter;

  private FeatureBench(KeyValueStore store, Frontends via, CostMeter meter) {
    this.store = store;
    this.via = via;
    this.meter = meter;
  }

  /** Prints a table for {@code keys} and a hundred times as many, on one node. */
  static void run(ProcessWorkspace place, NatsTarget target, int keys) throws Exception {
    var via = new Frontends(place, target.url());
    var pids = new ArrayList<>(target.pids());
    pids.addAll(List.of(via.agentPid(), ProcessHandle.current().pid()));
    try (var store = RemoteStore.connect(RemoteOptions.to(target.url()).build())) {
      var bench = new FeatureBench(store, via, new CostMeter(pids));
      bench.pass("warm", keys);
      // The small size comes last, so that compilation cannot hide growth.
      Map<String, Double> large = bench.pass("large", 100 * keys);
      Map<String, Double> small = bench.pass("small", keys);
      System.out.printf(
          Locale.ROOT,
          "| CPU ms | %,d keys | %,d keys | Ratio |%n|---|--:|--:|--:|%n",
          keys,
          100 * keys);
      small.forEach((name, few) -> {
        double many = large.getOrDefault(name, Double.NaN);
        System.out.printf(
            Locale.ROOT, "| %s | %.2f | %.2f | %.1f |%n", name, few, many, many / few);
      });
    }
  }

  private Map<String, Double> pass(String name, int keys) throws Exception {
    Bucket bucket = store.createBucket(BucketConfig.builder(name).history(5).build());
    each(keys, i -> bucket.putAsync("g" + i / 10 + ".k" + i % 10, VALUE));
    keys(bucket, name);
    settings(bucket, name);
    locks(name, keys / KEYS_PER_ITEM);
    groups(name, keys / KEYS_PER_ITEM);
    jobs(name + "-jobs", keys / KEYS_PER_ITEM);
    partitions(name, keys / KEYS_PER_ITEM);
    return meter.take();
  }

  private void keys(Bucket bucket, String name) throws Exception {
    meter.measure("Java: put", i -> bucket.put("g1.k1", "v" + i));
    meter.measure("Java: get", i -> bucket.get("g1.k1"));
    meter.measure("Java: history", i -> bucket.history("g1.k1"));
    meter.measure("Java: list 10 keys by prefix", i -> bucket.entries("g" + i % 50 + ".>"));
    meter.measure("Java: open a watch of 10 keys", i -> watch(bucket, "g" + i % 50 + ".>"));
    meter.measure("Java: list keys (all)", i -> bucket.keys());
    command("kv get", name, "g1.k1");
    command("kv ls", name, "g1.>");
  }

  private void settings(Bucket bucket, String name) throws Exception {
    try (var view = ConfigView.on(bucket)) {
      view.ready(TIMEOUT);
      var changes = new Semaphore(0);
      view.onChange(">", diff -> changes.release());
      meter.measure(
          "Java: change a setting in a view",
          i -> {
            bucket.put("g2.k1", "v" + i);
            acquire(changes);
          });
    }
    ConfigWriter writer = ConfigWriter.on(bucket);
    meter.measure("Java: edit a setting", i -> writer.edit().put("g3.k1", "v" + i).commit());
    command("config get", name, "g1.>");
    command("config set", name, "g3.k2=changed");
    command("config history", name, "g3.>");
    via.await("watch/settings/" + name);
    meter.measure("agent: change a setting", i -> bucket.put("g2.k1", "v" + i));
    meter.measure("agent: read settings (all)", i -> via.request("GET", "watch/settings/" + name));
  }

  private void locks(String name, int held) throws Exception {
    try (var locks = Locks.on(store);
        var elections = Elections.on(store)) {
      each(held, i -> locks.mutex(name + "-" + i).acquireAsync(TIMEOUT));
      meter.measure("Java: mutex", i -> locks.mutex("free").acquire(TIMEOUT).release());
      meter.measure(
          "Java: read lock", i -> locks.readWriteLock("rw").readLock().acquire(TIMEOUT).release());
      meter.measure(
          "Java: semaphore", i -> locks.semaphore("permits", 3).acquire(TIMEOUT).release());
      meter.measure("Java: multi-lock", i -> locks.multiLock("a", "b").acquire(TIMEOUT).release());
      meter.measure("Java: latch", i -> locks.latch("latch-" + i, 1).countDown());
      meter.measure("Java: election", i -> elections.election("leader").campaign(VALUE).close());
      meter.measure("Java: lock status", i -> locks.status(name + "-1"));
      meter.measure("Java: wait chain", i -> locks.waitChain(name + "-1"));
      meter.measure("Java: lock names (all)", i -> locks.names());
      command("lock", "free", "--", "true");
      command("lock why", name + "-1");
      command("status");
      meter.measure("agent: lock", i -> hold("locks/free", i));
      meter.measure("agent: election", i -> hold("elections/leader", i));
    }
  }

  private void groups(String name, int members) throws Exception {
    try (var leases = Leases.on(store)) {
      Group group = leases.group(name);
      each(members, i -> group.joinAsync(VALUE));
      meter.measure("Java: lease", i -> leases.grant(TIMEOUT).close());
      meter.measure("Java: join and leave a group", i -> group.join(VALUE).close());
      meter.measure("Java: group members (all)", i -> group.members());
      meter.measure("agent: join and leave a group", i -> hold("groups/" + name, i));
      meter.measure("agent: group members (all)", i -> via.request("GET", "watch/groups/" + name));
    }
  }

  private void jobs(String bucket, int count) throws Exception {
    var runs = new Semaphore(0);
    try (var jobs = Jobs.on(store, options -> options.bucket(bucket))) {
      jobs.start(
          IntStream.range(0, count)
              .mapToObj(i -> Job.every("job" + i, Duration.ofDays(1_000), run -> runs.release()))
              .toArray(Job[]::new));
      Eventually.until(TIMEOUT, "the jobs", () -> jobs.statuses().size() == count);
      CostMeter.Operation trigger =
          i -> {
            jobs.trigger("job" + i % count);
            acquire(runs);
          };
      trigger.run(count - 1);
      meter.measure("Java: trigger a job", trigger);
      meter.measure("Java: job status", i -> jobs.status("job1"));
      command("job pause", "job1", "--bucket", bucket);
    }
    store.deleteBucket(bucket);
  }

  private void partitions(String name, int count) throws Exception {
    try (var partitions = Partitions.on(store)) {
      PartitionWorker worker =
          partitions
              .of(name, IntStream.range(0, count).mapToObj(i -> "p" + i).toList())
              .repeat(Duration.ofHours(1), (partition, hold) -> false);
      Eventually.until(TIMEOUT, "the partitions", () -> worker.owned().size() == count);
      meter.measure("Java: owner of a partition", i -> partitions.owner(name, "p1"));
      meter.measure(
          "Java: add a partition",
          i -> {
            worker.add("added" + i);
            Eventually.until(
                TIMEOUT, "its owner", () -> partitions.owner(name, "added" + i).isPresent());
          });
    }
  }

  private void command(String verb, String... arguments) throws Exception {
    meter.measure("holdfast " + verb, i -> via.command(verb, arguments));
  }

  private void hold(String what, int number) throws Exception {
    via.request("POST", "acquire/" + what + "?ttl=60s&id=hold-" + number);
    via.request("POST", "release/hold-" + number);
  }

  private static void watch(Bucket bucket, String filter) throws Exception {
    var synced = new Semaphore(0);
    Watch watch =
        bucket.watch(
            WatchOptions.matching(filter),
            new WatchListener() {
              @Override
              public void onEntry(Entry entry) {}

              @Override
              public void onSynced(long revision) {
                synced.release();
              }
            });
    acquire(synced);
    watch.close();
  }

  private static void acquire(Semaphore event) throws Exception {
    if (!event.tryAcquire(TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
      throw new TimeoutException("an operation had no effect");
    }
  }

  private static void each(int count, IntFunction<CompletionStage<?>> call) throws Exception {
    for (int from = 0; from < count; from += 200) {
      CompletableFuture.allOf(
              IntStream.range(from, Math.min(count, from + 200))
                  .mapToObj(i -> call.apply(i).toCompletableFuture())
                  .toArray(CompletableFuture<?>[]::new))
          .get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }
  }
}
