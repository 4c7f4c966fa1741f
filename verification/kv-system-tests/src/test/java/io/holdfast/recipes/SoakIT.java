package io.holdfast.recipes;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.time.ThreadScheduler;
import io.holdfast.locks.LocksOptions;
import io.holdfast.net.remote.RemoteCluster;
import io.holdfast.net.remote.RemoteOptions;
import io.holdfast.net.remote.RemoteStore;
import io.holdfast.simulation.support.LogText;
import io.holdfast.support.ClusterProcesses;
import io.holdfast.testkit.Eventually;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that nothing grows with a cluster's history, and that planned restarts log no error. Runs
 * for {@code -Dholdfast.soak.minutes}, 5 by default. The client and n1 are never restarted, so that
 * a leak in them adds up.
 */
@Tag("soak")
class SoakIT {
  private static final Duration LONG = Duration.ofSeconds(60);
  private static final Duration TIME =
      Duration.ofMinutes(Integer.getInteger("holdfast.soak.minutes", 5));

  /** With 16 recipes of a few requests each, about 50 operations a second. */
  private static final Duration RECIPE_PAUSE = Duration.ofSeconds(1);

  /** Nine times the 64 MiB of log that trigger a snapshot, however long the run is. */
  private static final int LARGE_VALUES = 1_200;

  private static final Bytes LARGE = Bytes.wrap(new byte[500_000]);

  /** A directory grows and shrinks by whole log segments of 16 MiB. */
  private static final long DIRECTORY_MARGIN = 40 << 20;

  private static final int ROUNDS = 6;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path folder = Path.of("");

  private final SimpleMeterRegistry meters = new SimpleMeterRegistry();
  private final AtomicLong steps = new AtomicLong();
  private final Queue<String> failures = new ArrayBlockingQueue<>(20);
  private final Set<String> firstIndexes = ConcurrentHashMap.newKeySet();

  /** The largest size of n1's directory before and after the second compaction of its log. */
  private final AtomicLongArray directoryBytes = new AtomicLongArray(2);

  /** Each step holds the read lock, so that a sample can wait until none is under way. */
  private final ReadWriteLock sampling = new ReentrantReadWriteLock(true);

  private interface Step {
    void run(long number) throws Exception;
  }

  @Test
  @Timeout(value = 25, unit = TimeUnit.HOURS)
  void shouldStayFlatAndLogNoErrorThroughRestarts() throws Exception {
    var found = new ArrayList<String>();
    try (var cluster = ClusterProcesses.start(folder);
        var scheduler = ThreadScheduler.create("soak");
        var log = new LogText()) {
      cluster.awaitReady();
      String[] urls =
          ClusterProcesses.NODES.stream()
              .map(node -> cluster.server(node).url())
              .toArray(String[]::new);
      try (var admin = RemoteCluster.connect(RemoteOptions.to(urls).build(), scheduler);
          var store = RemoteStore.connect(RemoteOptions.to(urls).meters(meters).build());
          var load = new SoakLoad(store, LocksOptions.on(scheduler).meters(meters));
          var held = load.locks().mutex("held").acquire(LONG)) {
        found.addAll(run(cluster, admin, load));
        held.loss().ifPresent(reason -> found.add("the held lock was lost: " + reason));
      }
      log.all()
          .lines()
          .filter(line -> line.contains("ERROR") || line.contains("no lease renewal"))
          .limit(20)
          .forEach(line -> found.add("client: " + line));
    }
    for (int node : ClusterProcesses.NODES) {
      Files.readAllLines(folder.resolve("n" + node + ".err")).stream()
          .filter(line -> line.contains("ERROR"))
          .limit(20)
          .forEach(line -> found.add("n" + node + ": " + line));
    }
    assertEquals(List.of(), found);
  }

  /** Returns what has grown or failed. */
  private List<String> run(ClusterProcesses cluster, RemoteCluster admin, SoakLoad load)
      throws Exception {
    long start = System.nanoTime();
    ScheduledExecutorService threads = Executors.newScheduledThreadPool(Recipe.values().length + 2);
    Map<String, Footprint> early = Map.of();
    Map<String, Footprint> late;
    try {
      for (Recipe recipe : Recipe.values()) {
        repeat(
            threads,
            recipe.id(),
            RECIPE_PAUSE,
            number -> load.use(recipe, recipe.id() + "-" + number));
      }
      repeat(threads, "large value", TIME.dividedBy(LARGE_VALUES), number -> load.put(LARGE));
      repeat(threads, "disk sample", TIME.dividedBy(300), number -> sampleDisk(cluster));
      for (int round = 1; round <= ROUNDS; round++) {
        // The leader in odd rounds, a follower in even ones.
        lead(cluster, admin, round % 2 == 1 ? 2 : 1);
        restart(cluster, round % 2 == 1 ? 2 : 3);
        lead(cluster, admin, 1);
        TimeUnit.NANOSECONDS.sleep(start + TIME.toNanos() / ROUNDS * round - System.nanoTime());
        if (round == ROUNDS / 3) {
          early = footprints(cluster, load);
        }
      }
      late = footprints(cluster, load);
    } finally {
      threads.shutdown();
      if (!threads.awaitTermination(2 * LONG.toSeconds(), TimeUnit.SECONDS)) {
        threads.shutdownNow();
      }
    }
    return compare(early, late);
  }

  private void repeat(ScheduledExecutorService threads, String what, Duration pause, Step step) {
    Runnable task =
        () -> {
          sampling.readLock().lock();
          try {
            step.run(steps.incrementAndGet());
          } catch (Exception | AssertionError e) {
            failures.offer(what + " failed: " + e);
          } finally {
            sampling.readLock().unlock();
          }
        };
    var _ = threads.scheduleWithFixedDelay(task, 0, pause.toNanos(), TimeUnit.NANOSECONDS);
  }

  private static void lead(ClusterProcesses cluster, RemoteCluster admin, int node)
      throws Exception {
    Eventually.until(
        LONG,
        "n" + node + " to lead",
        () -> {
          if (cluster.leader(1) == node) {
            return true;
          }
          try {
            Waiting.on(admin.transfer("n" + node));
          } catch (HoldfastException underWay) {
            // The status shows whether it has happened.
          }
          return false;
        });
  }

  private static void restart(ClusterProcesses cluster, int node) throws Exception {
    cluster.server(node).close();
    cluster.restart(node);
    cluster.awaitReady();
  }

  private void sampleDisk(ClusterProcesses cluster) throws IOException, InterruptedException {
    cluster.metrics(1).stream()
        .filter(line -> line.startsWith("holdfast_log_first"))
        .forEach(firstIndexes::add);
    int period = firstIndexes.size() <= 2 ? 0 : 1;
    directoryBytes.accumulateAndGet(period, size(folder.resolve("n1").toFile()), Math::max);
  }

  /** Unlike {@code Files.walk}, this tolerates files that disappear meanwhile. */
  private static long size(File file) {
    File[] children = file.listFiles();
    return children == null ? file.length() : Arrays.stream(children).mapToLong(SoakIT::size).sum();
  }

  private Map<String, Footprint> footprints(ClusterProcesses cluster, SoakLoad load)
      throws Exception {
    sampling.writeLock().lock();
    try {
      // A node caches its last few log entries, which may be large.
      for (int i = 0; i < 10; i++) {
        load.put(Bytes.EMPTY);
      }
      var all = new TreeMap<String, Footprint>();
      for (int node : ClusterProcesses.NODES) {
        all.put("n" + node, Footprint.of(cluster.server(node).pid(), cluster.metrics(node).size()));
      }
      all.put("client", Footprint.of(ProcessHandle.current().pid(), meters.getMeters().size()));
      return all;
    } finally {
      sampling.writeLock().unlock();
    }
  }

  private List<String> compare(Map<String, Footprint> early, Map<String, Footprint> late) {
    var found = new ArrayList<>(failures);
    early.forEach((process, before) -> {
      Footprint after = late.get(process);
      System.out.printf("%s: early %s; late %s%n", process, before, after);
      after.growthSince(before).forEach(what -> found.add(process + " grew in " + what));
    });
    int compactions = firstIndexes.size() - 1;
    System.out.printf(
        "%d steps in %s; n1 compacted its log %d times; its directory peaked at %d MiB early and %d MiB late%n",
        steps.get(), TIME, compactions, directoryBytes.get(0) >> 20, directoryBytes.get(1) >> 20);
    if (compactions < 3) {
      found.add("the log was compacted only " + compactions + " times");
    }
    if (directoryBytes.get(1) > directoryBytes.get(0) + DIRECTORY_MARGIN) {
      found.add("the directory of n1 grew");
    }
    return found;
  }
}
