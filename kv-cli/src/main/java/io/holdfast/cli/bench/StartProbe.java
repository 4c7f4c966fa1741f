package io.holdfast.cli.bench;

import io.holdfast.cli.bench.load.KeyFill;
import io.holdfast.cli.bench.load.Loads;
import io.holdfast.cli.bench.load.Metric;
import io.holdfast.cli.bench.load.RoundResult;
import io.holdfast.cli.bench.machine.ProcessUsage;
import io.holdfast.cli.bench.target.BenchClient;
import io.holdfast.cli.bench.target.BenchTarget;
import io.holdfast.cli.bench.target.ServerKind;
import io.holdfast.cli.support.ProcessWorkspace;
import io.holdfast.kv.UnavailableException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Measures a fresh server's time to first write and its idle cost. For a single node, also measures
 * its loaded memory and its recovery time after SIGKILL.
 *
 * @param keys the number of keys to load before the kill
 * @param valueBytes the size of each value
 * @param idle the delay between the first write and sampling idle memory
 * @param settle the further delay before idle CPU use is measured
 * @param window how long idle CPU use is measured
 */
record StartProbe(
    ProcessWorkspace place,
    int keys,
    int valueBytes,
    Duration idle,
    Duration settle,
    Duration window) {
  private static final int CONNECTIONS = 8;
  private static final Duration START_TIMEOUT = Duration.ofSeconds(30);

  RoundResult measure(ServerKind kind, int nodes) throws Exception {
    byte[] value = Loads.value(valueBytes);
    Path data = place.folder(kind.name());
    long started = System.nanoTime();
    BenchTarget first = kind.start(place, data, nodes);
    try {
      double start = untilDone(first, client -> client.put(KeyFill.lastKey(keys), value), started);
      Thread.sleep(idle.toMillis());
      var figures = new EnumMap<Metric, Double>(Map.of(Metric.START, start, Metric.ERRORS, 0.0));
      figures.put(Metric.IDLE_MEMORY, memory(first));
      Thread.sleep(settle.toMillis());
      measureIdle(first, figures);
      if (nodes == 1) {
        load(first, value);
        figures.put(Metric.LOADED_MEMORY, memory(first));
        first.kill();
        figures.put(Metric.RECOVERY, recovery(kind, data));
      }
      return new RoundResult(figures, Optional.empty());
    } finally {
      first.close();
    }
  }

  private void measureIdle(BenchTarget target, Map<Metric, Double> figures)
      throws InterruptedException {
    var usage = new ProcessUsage(target.pids());
    double nodes = target.pids().size();
    Duration before = usage.cpu();
    long began = System.nanoTime();
    Thread.sleep(window.toMillis());
    double cores = (double) usage.cpu().minus(before).toNanos() / (System.nanoTime() - began);
    figures.put(Metric.IDLE_CPU, 100 * cores / nodes);
    int threads = usage.contextSwitches().size();
    figures.put(Metric.IDLE_THREADS, threads == 0 ? Double.NaN : threads / nodes);
  }

  private double recovery(ServerKind kind, Path data) throws Exception {
    long started = System.nanoTime();
    try (BenchTarget again = kind.start(place, data, 1)) {
      return untilDone(again, client -> client.get(KeyFill.lastKey(keys)), started);
    }
  }

  private void load(BenchTarget target, byte[] value) throws Exception {
    List<BenchClient> clients = new ArrayList<>();
    try {
      for (int i = 0; i < CONNECTIONS; i++) {
        clients.add(target.connect());
      }
      KeyFill.write(clients, keys, value);
    } finally {
      for (BenchClient client : clients) {
        client.close();
      }
    }
  }

  private static double memory(BenchTarget target) {
    return new ProcessUsage(target.pids()).residentMiB().orElse(Double.NaN);
  }

  private static boolean alive(long pid) {
    return ProcessHandle.of(pid).filter(ProcessHandle::isAlive).isPresent();
  }

  private interface FirstCall {
    void on(BenchClient client) throws Exception;
  }

  /** Returns the milliseconds from {@code started} to the first successful call. */
  private static double untilDone(BenchTarget target, FirstCall call, long started)
      throws Exception {
    while (true) {
      try (BenchClient client = target.connect()) {
        call.on(client);
        return (System.nanoTime() - started) / 1e6;
      } catch (InterruptedException e) {
        throw e;
      } catch (Exception notYet) {
        if (!target.pids().stream().allMatch(StartProbe::alive)) {
          throw new UnavailableException(
              target.name() + " exited during startup: " + target.logTail(), notYet);
        }
        if (System.nanoTime() - started > START_TIMEOUT.toNanos()) {
          throw new UnavailableException(
              target.name()
                  + " did not respond within 30 s of starting: "
                  + notYet.getMessage()
                  + "; last log output: "
                  + target.logTail(),
              notYet);
        }
        Thread.sleep(2);
      }
    }
  }
}
