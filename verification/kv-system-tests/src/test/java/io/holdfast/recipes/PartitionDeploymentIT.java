package io.holdfast.recipes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.recipes.PartitionProcess.Work;
import io.holdfast.support.ClusterProcesses;
import io.holdfast.testkit.Eventually;
import io.holdfast.testkit.internal.ChildJvm;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Measures deployments of three worker processes on three nodes, all with default settings. */
@Tag("soak")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class PartitionDeploymentIT {
  private static final int MANY = Integer.getInteger("holdfast.partitions", 10_000);
  private static final Duration LONG = Duration.ofMinutes(2);

  /** A longer interval between two calls of 100 ms counts as time without work. */
  private static final long GAP_NANOS = Duration.ofMillis(500).toNanos();

  @TempDir Path directory;

  private final List<Process> processes = new ArrayList<>();
  private final Map<String, Process> owners = new ConcurrentHashMap<>();
  private final Map<String, Long> polled = new ConcurrentHashMap<>();
  private final Map<String, Integer> sent = new ConcurrentHashMap<>();
  private final AtomicLong idleNanos = new AtomicLong();
  private final AtomicInteger terms = new AtomicInteger();
  private final AtomicInteger losses = new AtomicInteger();
  private ClusterProcesses cluster;

  @BeforeEach
  void startCluster() throws Exception {
    cluster = ClusterProcesses.start(directory);
    cluster.awaitReady();
  }

  @AfterEach
  void stop() throws Exception {
    killWorkers();
    cluster.close();
  }

  @Test
  void shouldKeepTenantsRunningDuringACrashLoop() throws Exception {
    awaitEven(30, List.of(start(Work.POLL, 30), start(Work.POLL, 30)));
    idleNanos.set(0);
    terms.set(0);
    long began = System.nanoTime();

    for (int i = 0; i < 6; i++) {
      Process doomed = start(Work.POLL, 30);
      TimeUnit.SECONDS.sleep(2);
      doomed.destroyForcibly().waitFor();
      TimeUnit.SECONDS.sleep(5);
    }
    long ended = System.nanoTime();
    Eventually.until(
        LONG, "all tenants run", () -> polled.values().stream().allMatch(at -> at > ended));

    System.out.printf(
        "crash loop: tenants ran nowhere for %.1f%% of %.0f s; %d moves%n",
        100.0 * idleNanos.get() / 30 / (ended - began), (ended - began) / 1e9, terms.get());
    assertEquals(0, losses.get());
  }

  @Test
  void shouldSendNoMessageTwiceInARollingDeployment() throws Exception {
    var live = startThree(Work.RELAY, 18);
    terms.set(0);

    for (Process old : List.copyOf(live)) {
      live.add(start(Work.RELAY, 18));
      awaitEven(18, live);
      live.remove(old);
      old.getOutputStream().close();
      assertEquals(0, old.waitFor());
      awaitEven(18, live);
    }

    long twice = sent.values().stream().filter(times -> times > 1).count();
    System.out.printf(
        "rolling deployment: %d of %d messages sent twice; %d moves%n",
        twice, sent.size(), terms.get());
    assertEquals(0, twice);
    assertTrue(terms.get() >= 18);
  }

  @Test
  void shouldLoseNoHoldWhenAWorkerWithManyRepeatedTasksStops() throws Exception {
    assertEquals(0, measureStop(Work.IDLE));
    killWorkers();
    measureStop(Work.BLOCK);
  }

  /** Returns the number of lost holds. */
  private int measureStop(Work work) throws Exception {
    owners.clear();
    var live = startThree(work, MANY);
    losses.set(0);
    long began = System.nanoTime();

    Process stopped = live.remove(0);
    stopped.getOutputStream().close();
    awaitEven(MANY, live);

    double seconds = (System.nanoTime() - began) / 1e9;
    stopped.waitFor();
    System.out.printf(
        "clean stop, %s: all %d run again after %.1f s; %d holds lost%n",
        work, MANY, seconds, losses.get());
    return losses.get();
  }

  private List<Process> startThree(Work work, int count) throws Exception {
    var live = new ArrayList<>(List.of(start(work, count), start(work, count), start(work, count)));
    awaitEven(count, live);
    return live;
  }

  private void awaitEven(int count, List<Process> live) throws Exception {
    Eventually.until(
        LONG,
        "even shares",
        () -> {
          var sizes =
              live.stream()
                  .mapToInt(worker -> Collections.frequency(owners.values(), worker))
                  .summaryStatistics();
          return sizes.getSum() == count && sizes.getMax() - sizes.getMin() <= 1;
        });
  }

  /** Returns when the process has started its worker. */
  private Process start(Work work, int count) throws Exception {
    Process process =
        ChildJvm.small()
            .process(
                PartitionProcess.class,
                cluster.server(1).url(),
                work.name(),
                Integer.toString(count))
            .redirectError(directory.resolve("worker-" + processes.size() + ".log").toFile())
            .start();
    processes.add(process);
    var ready = new CountDownLatch(1);
    new Thread(() -> follow(process, ready)).start();
    assertTrue(ready.await(1, TimeUnit.MINUTES), "the worker has started");
    return process;
  }

  private void follow(Process process, CountDownLatch ready) {
    try (var output = process.inputReader(UTF_8)) {
      output.lines().forEach(line -> record(process, line.split(" ", 2), ready));
    } catch (IOException | UncheckedIOException killed) {
      // Killing a process closes its output.
    }
  }

  private void record(Process process, String[] event, CountDownLatch ready) {
    switch (event[0]) {
      case "ready" -> ready.countDown();
      case "sent" -> sent.merge(event[1], 1, Integer::sum);
      case "lost" -> losses.incrementAndGet();
      case "took" -> {
        terms.incrementAndGet();
        owners.put(event[1], process);
      }
      default -> {
        long now = System.nanoTime();
        Long before = polled.put(event[1], now);
        idleNanos.addAndGet(before != null && now - before > GAP_NANOS ? now - before : 0);
      }
    }
  }

  private void killWorkers() throws InterruptedException {
    for (Process process : processes) {
      process.destroyForcibly().waitFor();
    }
  }
}
