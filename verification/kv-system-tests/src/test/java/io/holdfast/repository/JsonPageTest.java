package io.holdfast.repository;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.jr.ob.JSON;
import io.holdfast.cli.InProcessCli;
import io.holdfast.cli.support.ExitCode;
import io.holdfast.election.Elections;
import io.holdfast.election.Partitions;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Bytes;
import io.holdfast.locks.Leases;
import io.holdfast.locks.Locks;
import io.holdfast.node.HoldfastNode;
import io.holdfast.schedule.Job;
import io.holdfast.schedule.Jobs;
import io.holdfast.schedule.Work;
import io.holdfast.testkit.Eventually;
import io.holdfast.testkit.OwnAddress;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Every command prints the fields that docs/reference/json.md lists for it, no more and no fewer.
 */
@Tag("extended")
class JsonPageTest {
  private static final Pattern QUOTED = Pattern.compile("`([a-z_0-9]+(?: [a-z-]+)?(?: BUCKET)?)`");
  private static final Duration LONG = Duration.ofSeconds(30);
  private static final Set<String> VALUES = Set.of("value", "value_base64");

  private final PrintStream realOut = System.out;
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();

  @TempDir Path directory;

  @BeforeEach
  void listen() {
    System.setOut(new PrintStream(out, true, StandardCharsets.UTF_8));
  }

  @AfterEach
  void stopListening() {
    System.setOut(realOut);
  }

  @Test
  void shouldPrintExactlyTheDocumentedJsonFieldsForEachCommand() throws Exception {
    var documented = fieldsByCommand();
    var printed = new HashMap<String, Set<String>>();
    Path data = directory.resolve("data");
    try (var node = HoldfastNode.builder().data(data).listen(0).start()) {
      String url = node.url().orElseThrow();
      printed.put("kv add", kv(url, "add", "b", "--history", "5"));
      printed.put("kv edit", kv(url, "edit", "b", "--description", "d"));
      printed.put("kv create", kv(url, "create", "b", "k", "v"));
      printed.put("kv put", kv(url, "put", "b", "k", "w"));
      printed.put("kv update", kv(url, "update", "b", "k", "x", "2"));
      printed.put("kv get", kv(url, "get", "b", "k"));
      assertEquals("x", last().get("value"));
      printed.put("kv info", kv(url, "info", "b"));
      printed.put("kv ls", kv(url, "ls"));
      printed.put("kv ls BUCKET", kv(url, "ls", "b"));
      node.store().bucket("b").put("k", Bytes.wrap(new byte[] {(byte) 0xff, 0}));
      printed.put("kv watch", kv(url, "watch", "b", "--count", "1"));
      assertEquals("/wA=", last().get("value_base64"));
      printed.put("kv del", kv(url, "del", "b", "k"));
      printed.put("kv history", kv(url, "history", "b", "k"));
      assertEquals("delete", last().get("operation"));
      printed.put("kv purge", kv(url, "purge", "b", "k"));
      printed.putAll(configCommands(node));
      printed.put("kv copy", kv(url, "copy", "b", "copied", "--to", url));
      printed.put("kv compact", kv(url, "compact", "b"));
      printed.put("kv rm", kv(url, "rm", "b"));
      printed.putAll(lockCommands(node));
      printed.putAll(jobCommands(node));
      printed.putAll(partitionCommands(node));
      String backup = directory.resolve("backup").toString();
      String restored = directory.resolve("restored").toString();
      printed.put("status", on(url, "status", "--bucket", "app"));
      printed.put("quota", on(url, "quota"));
      printed.put("backup", on(url, "backup", backup));
      printed.put("restore", run("restore", backup, "--data", restored, "--json"));
      printed.put("recover", run("recover", "--data", restored, "--yes", "--json"));
      try (var leases = Leases.on(node.store())) {
        leases.grant(LONG);
        printed.put("lease ls", on(url, "lease", "ls"));
      }
      try (var elections = Elections.on(node.store())) {
        elections.election("e").campaign(Bytes.utf8("v"));
        printed.put("elect ls", on(url, "elect", "ls"));
        printed.put("elect observe", on(url, "elect", "observe", "e", "--count", "1"));
        printed.put("elect resign", on(url, "elect", "resign", "e"));
      }
    }
    printed.put("cluster init", run("cluster", "init", "--dir", directory + "/secure", "--json"));
    for (String line :
        List.of("renew", "add-app billing", "password app", "add-node kv4", "replace-ca trust")) {
      var words = new ArrayList<>(List.of(("cluster " + line).split(" ", -1)));
      words.addAll(List.of("--dir", directory + "/secure", "--json"));
      printed.put("cluster " + words.get(1), run(words.toArray(String[]::new)));
    }
    printed.putAll(clusterCommands());
    printed.putAll(localClusterCommands());
    printed.put("doctor", run("doctor", "--json", data.toString()));
    assertEquals(true, last().get("member"), "whether it has taken part");
    assertEquals("node-1", last().get("node"), "its name");

    assertEquals(new TreeSet<>(documented.keySet()), new TreeSet<>(printed.keySet()));
    documented.forEach((command, fields) -> {
      var seen = new HashSet<>(printed.get(command));
      var expected = new HashSet<>(fields);
      if (expected.containsAll(VALUES)) {
        assertTrue(seen.removeAll(VALUES), command + " printed no value");
        expected.removeAll(VALUES);
      }
      assertEquals(new TreeSet<>(expected), new TreeSet<>(seen), command);
    });
  }

  /** On a lock whose holder waits for itself. */
  private Map<String, Set<String>> lockCommands(HoldfastNode node) throws Exception {
    var printed = new HashMap<String, Set<String>>();
    String url = node.url().orElseThrow();
    var thread = Executors.newSingleThreadExecutor();
    try (var locks = Locks.on(node.store())) {
      thread.submit(() -> locks.mutex("l").acquire(LONG)).get();
      var again = thread.submit(() -> locks.mutex("l").acquire(LONG));
      Eventually.until(LONG, "a waiter", () -> !locks.status("l").waiters().isEmpty());
      printed.put("lock ls", on(url, "lock", "ls"));
      var why = new TreeSet<>(on(url, "lock", "why", "l"));
      why.addAll(on(url, "lock", "why", "free"));
      printed.put("lock why", why);
      printed.put("lock evict", on(url, "lock", "evict", "l"));
      again.get();
    } finally {
      thread.shutdownNow();
    }
    return printed;
  }

  private Map<String, Set<String>> partitionCommands(HoldfastNode node) throws Exception {
    var printed = new HashMap<String, Set<String>>();
    String url = node.url().orElseThrow();
    try (var partitions = Partitions.on(node.store())) {
      var worker =
          partitions.of("s", List.of("p")).run((partition, hold) -> new CountDownLatch(1).await());
      Eventually.until(LONG, "an owner", () -> !worker.owned().isEmpty());
      printed.put("partition ls", on(url, "partition", "ls"));
    }
    printed.put("partition rm", on(url, "partition", "rm", "s"));
    return printed;
  }

  private Map<String, Set<String>> jobCommands(HoldfastNode node) throws Exception {
    var printed = new HashMap<String, Set<String>>();
    String url = node.url().orElseThrow();
    try (var jobs = Jobs.on(node.store());
        var other = Jobs.on(node.store())) {
      Work failing =
          run -> {
            throw new IllegalStateException("planted");
          };
      jobs.start(Job.every("j", Duration.ofDays(300), failing));
      Eventually.until(
          LONG,
          "a leader",
          () ->
              !jobs.statuses().isEmpty()
                  && node.store().bucket(Jobs.BUCKET).get("lock.jobs").isPresent());
      other.start(Job.every("j", Duration.ofDays(600), failing));
      Eventually.until(
          LONG, "the other schedule", () -> on(url, "job", "ls").contains("other_schedule"));
      printed.put("job ls", on(url, "job", "ls"));
      printed.put("job status", on(url, "job", "status", "j"));
      printed.put("job pause", on(url, "job", "pause", "j"));
      printed.put("job resume", on(url, "job", "resume", "j"));
      printed.put("job trigger", on(url, "job", "trigger", "j"));
      Eventually.until(
          LONG,
          "the failure",
          () -> jobs.status("j").runs().stream().anyMatch(run -> run.ended() != null));
      printed.put("job retry", on(url, "job", "retry", "j"));
      printed.put("job rm", on(url, "job", "rm", "j", "--force"));
    }
    return printed;
  }

  private Map<String, Set<String>> configCommands(HoldfastNode node) throws Exception {
    var printed = new HashMap<String, Set<String>>();
    String url = node.url().orElseThrow();
    var bucket = node.store().createBucket(BucketConfig.builder("app").history(5).build());
    Path file = Files.writeString(directory.resolve("settings.yaml"), "limits: {parallel: 8}\n");
    printed.put("config import", on(url, "config", "import", "app", file.toString()));
    printed.put("config set", on(url, "config", "set", "app", "limits.parallel=9"));
    printed.put("config get", on(url, "config", "get", "app"));
    printed.put("config history", on(url, "config", "history", "app"));
    printed.put("config diff", on(url, "config", "diff", "app", "1"));
    printed.put("config rollback", on(url, "config", "rollback", "app", "1"));
    printed.put("config stage", on(url, "config", "stage", "app", "limits.parallel=10"));
    printed.put("config status", on(url, "config", "status", "app"));
    printed.put("config promote", on(url, "config", "promote", "app"));
    on(url, "config", "stage", "app", "limits.parallel=11");
    printed.put("config drop", on(url, "config", "drop", "app"));
    out.reset();
    var watch =
        CompletableFuture.supplyAsync(() ->
            InProcessCli.run("config", "watch", "app", "--count", "1", "--json", "--url", url));
    for (long i = 0; !watch.isDone(); i++) { // It shows only changes made after it has started.
      bucket.put("limits.parallel", Bytes.utf8(Long.toString(i)));
    }
    printed.put("config watch", fields());
    return printed;
  }

  /** On a cluster that grows from one node to two. */
  private Map<String, Set<String>> clusterCommands() throws Exception {
    var printed = new HashMap<String, Set<String>>();
    List<InetSocketAddress> free = OwnAddress.choose().free(2);
    InetSocketAddress own = free.get(0);
    String second = free.get(1).getHostString() + ":" + free.get(1).getPort();
    try (var node =
        HoldfastNode.builder()
            .data(directory.resolve("n1"))
            .node("n1")
            .cluster(Map.of("n1", own))
            .newCluster()
            .listen(0)
            .start()) {
      String url = node.url().orElseThrow();
      Eventually.until(LONG, "no leader", () -> answer(url, "status") == ExitCode.DONE && leads());
      printed.put("cluster status", fields());
      printed.put("cluster add", cluster(url, "add", "n2", second));
      printed.put("cluster heal", cluster(url, "heal", "n2"));
      String token = String.valueOf(last().get("token"));
      try (var other =
          HoldfastNode.builder().data(directory.resolve("n2")).node("n2").join(token).start()) {
        Eventually.until(LONG, "n2 has no vote", () -> answer(url, "transfer", "n2") == 0);
        printed.put("cluster transfer", fields());
        printed.put("cluster status", cluster(url, "status"));
        cluster(url, "add", "n3", "127.0.0.1:1");
        printed.put("cluster remove", cluster(url, "remove", "n3"));
        assertTrue(other.cluster().isPresent());
      }
    }
    return printed;
  }

  /** On a cluster of one process. */
  private Map<String, Set<String>> localClusterCommands() throws Exception {
    var printed = new HashMap<String, Set<String>>();
    String[] where = {"--dir", directory.resolve("trial").toString(), "--json"};
    boolean stopped = false;
    try {
      printed.put("cluster start", local(where, "start", "--local", "1", "--port", "0"));
      printed.put("cluster kill", local(where, "kill", "n1"));
      printed.put("cluster restart", local(where, "restart", "n1"));
      printed.put("cluster stop", local(where, "stop"));
      stopped = true;
    } finally {
      if (!stopped) {
        // The thrown exception reports the failure.
        InProcessCli.run("cluster", "stop", "--dir", directory.resolve("trial").toString());
      }
    }
    return printed;
  }

  private Set<String> local(String[] where, String... arguments) throws IOException {
    var words = new ArrayList<>(List.of("cluster"));
    words.addAll(List.of(arguments));
    words.addAll(List.of(where));
    return run(words.toArray(String[]::new));
  }

  private boolean leads() throws IOException {
    return String.valueOf(last().get("nodes")).contains("role=leader")
        && !String.valueOf(last().get("version")).equals("0");
  }

  private Set<String> cluster(String url, String... arguments) throws Exception {
    Eventually.until(
        LONG, String.join(" ", arguments), () -> answer(url, arguments) == ExitCode.DONE);
    return fields();
  }

  private int answer(String url, String... arguments) {
    var words = new ArrayList<>(List.of("cluster"));
    words.addAll(List.of(arguments));
    words.addAll(List.of("--json", "--url", url));
    out.reset();
    return InProcessCli.run(words.toArray(String[]::new));
  }

  @Test
  void shouldExplainEveryDocumentedJsonField() throws IOException {
    var listed =
        fieldsByCommand().values().stream().flatMap(Set::stream).collect(Collectors.toSet());
    var explained =
        rows(2).stream().flatMap(row -> quoted(row.get(0)).stream()).collect(Collectors.toSet());

    assertEquals(new TreeSet<>(listed), new TreeSet<>(explained));
  }

  /** The fields of the newest lines, all together. */
  private Set<String> kv(String url, String... arguments) throws IOException {
    return on(url, "kv", arguments);
  }

  private Set<String> on(String url, String group, String... arguments) throws IOException {
    var words = new ArrayList<>(List.of(group));
    words.addAll(List.of(arguments));
    words.addAll(List.of("--json", "--url", url));
    return run(words.toArray(String[]::new));
  }

  private Set<String> run(String... words) throws IOException {
    out.reset();
    assertEquals(ExitCode.DONE, InProcessCli.run(words), () -> String.join(" ", words));
    return fields();
  }

  private Set<String> fields() throws IOException {
    var fields = new HashSet<String>();
    for (String line : lines()) {
      fields.addAll(JSON.std.mapFrom(line).keySet());
    }
    assertTrue(!fields.isEmpty(), "nothing was printed");
    return fields;
  }

  private Map<String, Object> last() throws IOException {
    var lines = lines();
    return JSON.std.mapFrom(lines.get(lines.size() - 1));
  }

  private List<String> lines() {
    return out.toString(StandardCharsets.UTF_8).lines().toList();
  }

  private static Map<String, Set<String>> fieldsByCommand() throws IOException {
    var fields = new HashMap<String, Set<String>>();
    for (List<String> row : rows(3)) {
      for (String command : quoted(row.get(0))) {
        fields.put(command, quoted(row.get(2)));
      }
    }
    assertNotNull(fields.get("kv get"), "the table was not found: " + fields);
    return fields;
  }

  /** The rows of the tables with so many columns, without their heads. */
  private static List<List<String>> rows(int columns) throws IOException {
    return Files.readAllLines(Path.of("../..", "docs/reference/json.md")).stream()
        .filter(line -> line.startsWith("| `"))
        .map(line -> List.of(line.substring(1, line.length() - 1).split("\\|", -1)))
        .filter(cells -> cells.size() == columns)
        .toList();
  }

  private static Set<String> quoted(String cell) {
    return QUOTED.matcher(cell).results().map(word -> word.group(1)).collect(Collectors.toSet());
  }
}
