package io.holdfast.cli.bench.machine;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.OptionalLong;

/** Reads the combined CPU and memory use of processes from the operating system. Immutable. */
public final class ProcessUsage {
  private static final String RESIDENT = "VmRSS:";
  private static final String SWITCHES = "voluntary_ctxt_switches:";
  private static final double KIB_PER_MIB = 1_024;

  private final List<Long> pids;

  /** Creates a reader for the given process IDs. */
  public ProcessUsage(List<Long> pids) {
    this.pids = List.copyOf(pids);
  }

  /** Returns a reader for the current process. */
  public static ProcessUsage ofThisProcess() {
    return new ProcessUsage(List.of(ProcessHandle.current().pid()));
  }

  /** Returns the bytes this process has read and written, sockets included. Linux only. */
  public static OptionalLong bytesOfThisProcess() {
    try {
      return Files.readAllLines(Path.of("/proc/self/io")).stream()
          .filter(line -> line.startsWith("rchar:") || line.startsWith("wchar:"))
          .mapToLong(line -> Long.parseLong(line.substring(line.indexOf(':') + 1).strip()))
          .reduce(Long::sum);
    } catch (IOException unsupported) {
      return OptionalLong.empty();
    }
  }

  /** Returns the CPU time used so far, or zero if unavailable. */
  public Duration cpu() {
    return pids.stream()
        .flatMap(pid -> ProcessHandle.of(pid).stream())
        .flatMap(process -> process.info().totalCpuDuration().stream())
        .reduce(Duration.ZERO, Duration::plus);
  }

  /**
   * Returns resident memory in MiB, or empty if {@code /proc} is missing or a process has exited.
   */
  public OptionalDouble residentMiB() {
    double sum = 0;
    for (long pid : pids) {
      OptionalDouble one = residentMiB(pid);
      if (one.isEmpty()) {
        return one;
      }
      sum += one.getAsDouble();
    }
    return OptionalDouble.of(sum);
  }

  /** Returns the voluntary context switches of each live thread. Empty except on Linux. */
  public Map<Path, Long> contextSwitches() {
    var counts = new HashMap<Path, Long>();
    threads()
        .forEach(thread -> contextSwitches(thread).ifPresent(count -> counts.put(thread, count)));
    return Map.copyOf(counts);
  }

  /** Returns the CPU time of the live JIT compiler threads. Zero except for a JVM on Linux. */
  public Duration compiling() {
    return Duration.ofNanos(threads().stream().mapToLong(ProcessUsage::compilingNanos).sum());
  }

  private static long compilingNanos(Path thread) {
    try {
      return Files.readString(thread.resolve("comm")).contains("CompilerThre")
          ? Long.parseLong(Files.readString(thread.resolve("schedstat")).split(" ", 2)[0])
          : 0;
    } catch (IOException ended) {
      return 0;
    }
  }

  private List<Path> threads() {
    var all = new ArrayList<Path>();
    for (long pid : pids) {
      try (var threads = Files.list(Path.of("/proc", Long.toString(pid), "task"))) {
        threads.forEach(all::add);
      } catch (IOException | UncheckedIOException unavailable) {
        return List.of();
      }
    }
    return List.copyOf(all);
  }

  private static OptionalLong contextSwitches(Path thread) {
    try {
      return Files.readAllLines(thread.resolve("status")).stream()
          .filter(line -> line.startsWith(SWITCHES))
          .mapToLong(line -> Long.parseLong(line.substring(SWITCHES.length()).strip()))
          .findFirst();
    } catch (IOException ended) {
      return OptionalLong.empty();
    }
  }

  private static OptionalDouble residentMiB(long pid) {
    Path status = Path.of("/proc", Long.toString(pid), "status");
    try {
      return Files.exists(status)
          ? Files.readAllLines(status).stream()
              .filter(line -> line.startsWith(RESIDENT))
              .mapToDouble(ProcessUsage::mebibytes)
              .findFirst()
          : OptionalDouble.empty();
    } catch (IOException gone) {
      return OptionalDouble.empty();
    }
  }

  private static double mebibytes(String line) {
    String amount = line.substring(RESIDENT.length()).replace("kB", "").strip();
    return Long.parseLong(amount) / KIB_PER_MIB;
  }
}
