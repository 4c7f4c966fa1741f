package io.holdfast.samples;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;

import io.holdfast.election.Partitions;
import io.holdfast.election.Partitions.Owner;
import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/**
 * Spreads 64 tenants over processes, and shows the shares as one is added, stopped, killed and
 * paused.
 */
public final class PartitionsSample {
  private final String url;
  private final Partitions partitions;
  private final Path updates;
  private final Map<String, Process> processes = new LinkedHashMap<>();
  private Map<String, Owner> owners = Map.of();

  private PartitionsSample(String url, Partitions partitions, Path updates) {
    this.url = url;
    this.partitions = partitions;
    this.updates = updates;
  }

  /** Runs against the server given by {@code --url URL}, or an embedded one. */
  public static void main(String[] args) throws Exception {
    Path updates = Files.createTempFile("updates", ".txt");
    try (var server = SampleServer.from(args);
        var store = server.connect();
        var partitions = Partitions.on(store)) {
      Bucket counters = SampleServer.emptyBucket(store, BucketConfig.of(TenantWorker.COUNTERS));
      new PartitionsSample(server.url(), partitions, updates).run();
      verify(counters, Files.readAllLines(updates, StandardCharsets.UTF_8));
    } finally {
      Files.delete(updates);
    }
  }

  private void run() throws IOException, InterruptedException {
    try {
      start("a");
      start("b");
      start("c");
      show("a, b and c start", "a", "b", "c");
      start("d");
      show("d joins", "a", "b", "c", "d");
      process("a").getOutputStream().close();
      show("a stops", "b", "c", "d");
      process("b").destroyForcibly();
      show("b is killed", "c", "d");
      signal("c", "STOP");
      show("c is paused", "d");
      signal("c", "CONT");
      show("c resumes", "c", "d");
      for (Process process : processes.values()) {
        process.getOutputStream().close();
        process.waitFor();
      }
    } finally {
      processes.values().forEach(Process::destroyForcibly);
    }
  }

  /** Waits until the named processes have even shares, and prints them. */
  private void show(String event, String... live) throws InterruptedException {
    for (int attempt = 0; attempt < 600; attempt++) {
      Map<String, Owner> now = partitions.owners("sample-tenants");
      Map<String, Long> shares =
          now.values().stream().collect(groupingBy(Owner::label, TreeMap::new, counting()));
      var sizes = shares.values().stream().mapToLong(size -> size).summaryStatistics();
      if (shares.keySet().equals(Set.of(live))
          && now.size() == TenantWorker.TENANTS.size()
          && sizes.getMax() - sizes.getMin() <= 1) {
        long moved =
            now.entrySet().stream()
                .filter(owner -> !owner.getValue().equals(owners.get(owner.getKey())))
                .count();
        System.out.printf("%s: %d tenants have a new owner, shares %s%n", event, moved, shares);
        owners = now;
        return;
      }
      Thread.sleep(100);
    }
    throw new IllegalStateException("the shares are not even a minute after " + event);
  }

  /** An update is lost if two were confirmed with the same count, or a counter is below one. */
  private static void verify(Bucket counters, List<String> updates) throws InterruptedException {
    var stored = new TreeMap<String, Long>();
    counters
        .entries(">")
        .items()
        .forEach(entry -> stored.put(entry.key(), Long.parseLong(entry.value().utf8())));
    var seen = new HashSet<String>();
    for (String update : updates) {
      String[] tenantAndCount = update.split(" ", 2);
      if (!seen.add(update)
          || stored.getOrDefault(tenantAndCount[0], 0L) < Long.parseLong(tenantAndCount[1])) {
        throw new IllegalStateException("lost an update: " + update);
      }
    }
    System.out.println(updates.size() + " updates were confirmed, and none was lost");
  }

  private Process process(String name) {
    return Objects.requireNonNull(processes.get(name));
  }

  private void signal(String name, String signal) throws IOException, InterruptedException {
    new ProcessBuilder("sh", "-c", "kill -" + signal + " " + process(name).pid()).start().waitFor();
  }

  private void start(String name) throws IOException {
    processes.put(
        name,
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-Dorg.slf4j.simpleLogger.defaultLogLevel=error", // Each lost tenant is a warning.
                "-cp",
                System.getProperty("java.class.path"),
                TenantWorker.class.getName(),
                url,
                name)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(updates.toFile()))
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start());
  }
}
