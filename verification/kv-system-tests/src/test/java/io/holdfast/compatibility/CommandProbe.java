package io.holdfast.compatibility;

import com.fasterxml.jackson.jr.ob.JSON;
import io.holdfast.config.ConfigView;
import io.holdfast.config.internal.view.DefaultConfigView;
import io.holdfast.election.Elections;
import io.holdfast.election.Partitions;
import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.IndeterminateException;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.locks.Leases;
import io.holdfast.locks.Locks;
import io.holdfast.net.access.AccessRules;
import io.holdfast.net.access.Permissions;
import io.holdfast.node.HoldfastNode;
import io.holdfast.raft.internal.cluster.PeerAddress;
import io.holdfast.raft.internal.options.DurableStoreOptions;
import io.holdfast.raft.internal.store.DurableStore;
import io.holdfast.schedule.Jobs;
import io.holdfast.testkit.Eventually;
import io.holdfast.testkit.OwnAddress;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;

/** Runs commands against real servers and records their exit codes and JSON fields. */
final class CommandProbe {
  private final Surface surface;
  private final Path directory;
  private String server = "";

  CommandProbe(Surface surface, Path directory) {
    this.surface = surface;
    this.directory = directory;
  }

  void run() throws Exception {
    try (var node = HoldfastNode.builder().memory().listen(0).start()) {
      use(node);
      keys(node.store());
      config(node.store());
      locks(node.store());
      electionsAndJobs(node.store());
      leases(node.store());
      partitions(node.store());
    }
    administration();
    failures();
    cluster();
    localCluster();
    doctor();
  }

  private void use(HoldfastNode node) {
    server = " --timeout 1m --url " + node.url().orElseThrow();
  }

  private void keys(KeyValueStore store) throws Exception {
    json("kv add", "b", "--history", "5");
    json("kv edit", "b", "--description", "d");
    json("kv create", "b", "k", "v");
    json("kv put", "b", "k", "w");
    json("kv update", "b", "k", "x", "2");
    store.bucket("b").put("binary", Bytes.wrap(new byte[] {-1}));
    for (String key : List.of("k", "binary")) {
      json("kv get", "b", key);
      json("kv history", "b", key);
    }
    json("kv watch", "b", "--count", "2");
    json("kv ls");
    json("kv info", "b");
    json("kv copy", "b", "copy", "--to", server.substring(server.indexOf("nats://")));
    json("kv ls", "b");
    exit("key exists", "kv create b k v" + server);
    exit("wrong revision", "kv update b k v 1" + server);
    exit("key not found", "kv get b missing" + server);
    addJson("error", exit("bucket not found", "kv get missing k --json" + server).err());
    json("kv del", "b", "k");
    json("kv purge", "b", "k");
    json("kv compact", "b");
    json("kv rm", "b");
  }

  private void config(KeyValueStore store) throws Exception {
    Bucket bucket = store.createBucket(BucketConfig.builder("app").history(5).build());
    json(
        "config import",
        "app",
        Files.writeString(directory.resolve("app.yaml"), "k: 1\n").toString());
    json("config set", "app", "k=2");
    json("config get", "app");
    json("config history", "app");
    json("config diff", "app", "1");
    json("config rollback", "app", "1");
    json("config stage", "app", "k=text");
    json("config status", "app");
    json("config promote", "app");
    json("config stage", "app", "k=4");
    json("config drop", "app");
    try (var view = ConfigView.on(store, "app", options -> options.instance("i"))) {
      view.value("k", 0);
      ((DefaultConfigView) view).reportNeedRestart(List.of("k"));
      Eventually.until(
          Client.TIMEOUT,
          "a rejected value and a key that needs a restart in config status",
          () -> {
            String status = json("config status", "app").out();
            return status.contains("\"reason\"") && status.contains("\"needsRestart\"");
          });
    }
    var watch = inBackground(() -> json("config watch", "app", "--count", "1"));
    Eventually.until(
        Client.TIMEOUT,
        "a change in config watch",
        () -> {
          bucket.put("k", UUID.randomUUID().toString());
          return watch.isDone();
        });
    watch.get();
  }

  private void locks(KeyValueStore store) throws Exception {
    try (var locks = Locks.on(store, options -> options.leaseTtl(Client.TIMEOUT))) {
      // A thread that waits for its own lock shows every field, the deadlock included.
      var deadlocked =
          inBackground(() -> {
            locks.mutex("l").acquire(Client.TIMEOUT);
            return locks.mutex("l").acquire(Client.TIMEOUT);
          });
      Eventually.until(Client.TIMEOUT, "a waiter", () -> !locks.status("l").waiters().isEmpty());
      json("lock ls");
      json("lock why", "l");
      addJson("status", exit("problems found", "status --json" + server).out());
      exit("lock is busy", "lock l --try" + server + " -- true");
      json("lock evict", "l");
      deadlocked.get();

      exit("child exits with 42", "lock free" + server + " -- sh -c", "exit 42");
      Path running = directory.resolve("running");
      var evicted =
          inBackground(() ->
              exit(
                  "lock is lost",
                  "lock lost" + server + " -- sh -c",
                  "touch \"$0\"; exec sleep 120",
                  running.toString()));
      Eventually.until(Client.TIMEOUT, "the child process", () -> Files.exists(running));
      locks.evict("lost", locks.status("lost").holder().orElseThrow());
      evicted.get();
    }
  }

  private void electionsAndJobs(KeyValueStore store) throws Exception {
    try (var elections = Elections.on(store);
        var jobs = Jobs.on(store)) {
      elections.election("e").campaign(Bytes.utf8("v"));
      json("elect ls");
      json("elect observe", "e", "--count", "1");
      json("elect resign", "e");
      StoredData.runOnce(
          jobs,
          "j",
          run -> {
            throw new IllegalStateException("fails on purpose, to fill the error field");
          });
      json("job ls");
      for (String verb : List.of("status", "pause", "resume", "trigger")) {
        json("job " + verb, "j");
      }
    }
    jsonOnceAccepted("job rm", "j");
  }

  private void leases(KeyValueStore store) throws Exception {
    try (var leases = Leases.on(store)) {
      leases.grant(Client.TIMEOUT).put("k", Bytes.utf8("v"));
      json("lease ls");
    }
  }

  private void partitions(KeyValueStore store) throws Exception {
    try (var partitions = Partitions.on(store)) {
      StoredPartitions.ownAll(partitions, "p");
      json("partition ls");
      exit("set has workers", "partition rm p" + server);
    }
    jsonOnceAccepted("partition rm", "p");
  }

  private void administration() throws Exception {
    String backup = directory.resolve("backup").toString();
    String restored = "--data=" + directory.resolve("restored");
    try (var node = HoldfastNode.builder().data(directory.resolve("admin")).listen(0).start()) {
      use(node);
      node.store().createBucket(BucketConfig.of("b")).put("k", "v");
      json("quota");
      json("backup", backup);
    }
    server = "";
    json("restore", backup, restored);
    json("recover", restored, "--yes");
    exit("directory is not empty", "restore", backup, restored);
  }

  private void failures() throws Exception {
    exit("unknown flag", "kv ls --no-such-flag");
    exit("no server", "kv ls --timeout 100ms --url nats://" + freeAddresses(1).get(0));
    var rules = AccessRules.ofToken("secret", Permissions.ALL);
    try (var node = HoldfastNode.builder().memory().access(rules).listen(0).start()) {
      use(node);
      exit("not logged in", "kv ls" + server);
    }
    // Provoking an unknown outcome would depend on timing, so this checks the mapping alone.
    Method exitCode = exitCodeClass().getDeclaredMethod("of", Throwable.class);
    exitCode.setAccessible(true);
    surface.add(
        "exit "
            + exitCode.invoke(null, new IndeterminateException("no reply"))
            + " outcome unknown");
  }

  /** This probe also runs on the releases, which have the class in another package. */
  private static Class<?> exitCodeClass() throws ClassNotFoundException {
    try {
      return Class.forName("io.holdfast.cli.support.ExitCode");
    } catch (ClassNotFoundException released) {
      return Class.forName("io.holdfast.cli.ExitCode");
    }
  }

  private void cluster() throws Exception {
    List<String> peers = freeAddresses(3);
    var members = Map.of("n1", PeerAddress.parse("n1", peers.get(0)));
    try (var first = member("n1").cluster(members).newCluster().start()) {
      use(first);
      jsonOnceAccepted("cluster add", "n2", peers.get(1));
      Object token = JSON.std.mapFrom(jsonOnceAccepted("cluster heal", "n2").out()).get("token");
      try (var second = member("n2").join(String.valueOf(token)).start()) {
        jsonOnceAccepted("cluster transfer", "n2");
        use(second);
        jsonOnceAccepted("cluster add", "n3", peers.get(2));
        jsonOnceAccepted("cluster remove", "n3");
        jsonOnceAccepted("cluster status");
      }
    }
  }

  private HoldfastNode.Builder member(String name) {
    return HoldfastNode.builder()
        .data(directory.resolve(name))
        .node(name)
        .electionTimeout(Duration.ofSeconds(1))
        .listen(0);
  }

  private void localCluster() throws Exception {
    server = "";
    String secured = "--dir=" + directory.resolve("secured");
    json("cluster init", secured);
    json("cluster renew", secured);
    json("cluster add-app", secured, "billing");
    json("cluster password", secured, "billing");
    json("cluster add-node", secured, "127.0.0.1:4225");
    String where = "--dir=" + directory.resolve("local");
    try {
      json("cluster start", where, "--local", "1", "--port", "0", "--wait", "2m");
      json("cluster kill", where, "n1");
      json("cluster restart", where, "n1", "--wait", "2m");
    } finally {
      json("cluster stop", where);
    }
  }

  private void doctor() throws Exception {
    Path data = directory.resolve("doctor");
    try (var store = DurableStore.open(DurableStoreOptions.at(data).snapshotEvery(1, 1).build())) {
      store.createBucket(BucketConfig.of("b")).put("k", "v");
      Eventually.until(Client.TIMEOUT, "a snapshot", () -> Servers.hasSnapshot(data));
    }
    json("doctor", data.toString());
    // This log was never compacted, so its fields are always present.
    json("doctor", directory.resolve("n1").toString());
    Files.writeString(data.resolve("identity"), "damaged");
    addJson("doctor", exit("data is damaged", "doctor --json", data.toString()).out());
  }

  private CommandResult json(String command, String... arguments) throws Exception {
    var result = CommandResult.of(command + " --json" + server, arguments);
    if (result.exitCode() != 0) {
      throw new IllegalStateException("'" + command + "' failed: " + result);
    }
    addJson(command, result.out());
    return result;
  }

  /** Retries, because a cluster refuses changes during an election or another change. */
  private CommandResult jsonOnceAccepted(String command, String... arguments) throws Exception {
    return Eventually.once(
        Client.TIMEOUT, IllegalStateException.class, () -> json(command, arguments));
  }

  private CommandResult exit(String situation, String words, String... more) throws Exception {
    var result = CommandResult.of(words, more);
    surface.add("exit " + result.exitCode() + " " + situation);
    return result;
  }

  private void addJson(String source, String output) throws IOException {
    for (String line : output.lines().filter(each -> each.startsWith("{")).toList()) {
      surface.addJson(source, line);
    }
  }

  private static List<String> freeAddresses(int count) throws IOException {
    return OwnAddress.choose().free(count).stream()
        .map(free -> free.getHostString() + ":" + free.getPort())
        .toList();
  }

  private static <T> Future<T> inBackground(Callable<T> work) {
    var task = new FutureTask<>(work);
    new Thread(task, "probe").start();
    return task;
  }
}
