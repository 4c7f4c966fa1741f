package io.holdfast.cli.bench;

import io.holdfast.cli.bench.machine.ProcessUsage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Measures the CPU time of an operation in the server, the agent, this process and its commands,
 * without their compiler threads while they run. Linux only.
 */
final class CostMeter {
  private static final Duration PERIOD = Duration.ofMillis(600);

  /** The unit of the times in {@code /proc}. */
  private static final double MILLIS_PER_TICK = 10;

  interface Operation {
    void run(int number) throws Exception;
  }

  private final ProcessUsage usage;
  private final Map<String, Double> millis = new LinkedHashMap<>();
  private int calls;

  CostMeter(List<Long> pids) {
    this.usage = new ProcessUsage(pids);
  }

  /** Repeats the operation for {@link #PERIOD}, at least once, and records its mean cost. */
  void measure(String name, Operation operation) throws Exception {
    double before = used();
    long end = System.nanoTime() + PERIOD.toNanos();
    int count = 0;
    do {
      operation.run(calls++);
      count++;
    } while (System.nanoTime() - end < 0);
    millis.put(name, (used() - before) / count);
  }

  /** Returns the milliseconds of each operation since the last call. */
  Map<String, Double> take() {
    var results = new LinkedHashMap<>(millis);
    millis.clear();
    return results;
  }

  private double used() throws IOException {
    String stat = Files.readString(Path.of("/proc/self/stat"));
    String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
    long endedChildren = Long.parseLong(fields[13]) + Long.parseLong(fields[14]);
    return usage.cpu().minus(usage.compiling()).toNanos() / 1e6 + endedChildren * MILLIS_PER_TICK;
  }
}
