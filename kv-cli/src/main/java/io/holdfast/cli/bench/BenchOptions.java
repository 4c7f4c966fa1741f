package io.holdfast.cli.bench;

import io.holdfast.cli.bench.load.LoadOptions;
import io.holdfast.cli.bench.load.Row;
import io.holdfast.cli.bench.load.Workload;
import io.holdfast.cli.support.DurationConverter;
import io.holdfast.cli.support.Limits;
import io.holdfast.kv.InvalidArgumentException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The options that select and size benchmark workloads. */
final class BenchOptions {
  private static final int START_KEYS = 100_000;
  private static final List<Workload> QUEUES =
      List.of(Workload.QUEUE_MUTEX, Workload.QUEUE_SEMAPHORE, Workload.QUEUE_READERS);
  private static final List<Workload> OVERLOADS =
      List.of(Workload.OVERLOAD_HOT, Workload.OVERLOAD_SEMAPHORE, Workload.OVERLOAD_FREE);
  private static final List<Workload> RANDOM =
      List.of(
          Workload.RANDOM_ACQUIRE, Workload.RANDOM_PUT, Workload.RANDOM_GET, Workload.RANDOM_WATCH);

  @Parameters(
      arity = "0..*",
      split = ",",
      paramLabel = "WORKLOAD",
      description =
          "Workloads to run: put, get, counter, create-delete, lock, contended-lock,"
              + " election, watch, fan-out, start (default: all of these); queue-mutex,"
              + " queue-semaphore, queue-readers, or queue for those three; overload-hot,"
              + " overload-semaphore, overload-free, or overload for those three;"
              + " random-acquire, random-put, random-get, random-watch, or random for those four,"
              + " whose calls arrive at random at the mean --rate.")
  private List<String> workloads = List.of();

  @Option(
      names = "--callers",
      paramLabel = "N",
      description =
          "Concurrent callers, or watchers for fan-out, 1 to 1024 (default: both 1 and 64"
              + " for put and lock, 64 for get, create-delete and random, 8 for counter, 16 for"
              + " contended-lock, 3 for election, 100 for fan-out; 16 and 256 to measure the"
              + " capacity in the overload workloads).")
  private @Nullable Integer callers;

  @Option(
      names = "--connections",
      paramLabel = "N",
      description =
          "Connections that the callers share, 1 to 256 (default: 8; one per caller for"
              + " contended-lock, election and fan-out; both 1 and 100 for queue; 4 for"
              + " overload and random, but 1 for random-watch).")
  private @Nullable Integer connections;

  @Option(
      names = "--rate",
      paramLabel = "N",
      description =
          "Total operations per second; latency is measured from the scheduled send time"
              + " (default: closed loop; 500 for watch).")
  private long rate;

  @Option(
      names = "--warm-up",
      paramLabel = "DURATION",
      converter = DurationConverter.class,
      description =
          "Unmeasured time before each row, 0s to 1m (default: until the rate is steady;"
              + " 3s for start and overload; 20s for queue).")
  private @Nullable Duration warmUp;

  @Option(
      names = "--duration",
      paramLabel = "DURATION",
      converter = DurationConverter.class,
      description =
          "Length of a round, 50ms to 10m (default: 2s, and up to 20s more in all"
              + " if a p99 needs more samples).")
  private @Nullable Duration duration;

  @Option(
      names = "--rounds",
      paramLabel = "N",
      defaultValue = "3",
      description = "Rounds per row, 1 to 100 (default: ${DEFAULT-VALUE}).")
  private int rounds;

  @Option(
      names = "--keys",
      paramLabel = "N",
      description =
          "Number of keys for put and get, 1 to 1000000 (default: 10000; 100000 for start).")
  private @Nullable Integer keys;

  @Option(
      names = "--value-size",
      paramLabel = "BYTES",
      defaultValue = "128",
      description = "Value size in bytes, 0 to 65536 (default: ${DEFAULT-VALUE}).")
  private int valueBytes;

  @Option(
      names = "--waiters",
      paramLabel = "N",
      description =
          "Waiters in the queue workloads, 1 to 10000; compared with 100 (default: 10000).")
  private @Nullable Integer waiters;

  @Option(
      names = "--queue-timeout",
      paramLabel = "DURATION",
      converter = DurationConverter.class,
      defaultValue = "2m",
      description =
          "Time limit for filling and serving one queue, 1s to 1h (default: ${DEFAULT-VALUE}).")
  private Duration queueTimeout = Duration.ZERO;

  /**
   * Validates the options and builds the plan.
   *
   * @param startable whether this process starts the servers
   * @param single whether each server is a single node
   * @throws InvalidArgumentException if a number is out of range or options conflict
   */
  BenchPlan plan(boolean startable, boolean single) {
    List<Workload> chosen = chosen(startable, single);
    boolean queues = chosen.stream().anyMatch(QUEUES::contains);
    // JIT compilation would otherwise dominate the CPU time of the first queues.
    Duration unmeasured = warmUp == null ? Duration.ofSeconds(queues ? 20 : 3) : warmUp;
    Duration round = duration == null ? Duration.ofSeconds(2) : duration;
    Limits.check("--warm-up", unmeasured.toMillis(), 0, 60_000);
    Limits.check("--queue-timeout in seconds", queueTimeout.toSeconds(), 1, 3_600);
    if (waiters != null) {
      Limits.check("--waiters", waiters, 1, 10_000);
      if (!queues) {
        throw new InvalidArgumentException(
            "--waiters applies only to queue workloads: run 'holdfast bench queue'");
      }
    }
    if (callers != null && QUEUES.containsAll(chosen)) {
      throw new InvalidArgumentException(
          "--callers does not apply to queue workloads: use --waiters");
    }
    Limits.check("--duration", round.toMillis(), 50, 600_000);
    Limits.check("--rounds", rounds, 1, 100);
    Limits.check("--value-size", valueBytes, 0, 65_536);
    Limits.check("--rate", rate, 0, 10_000_000);
    if (callers != null) {
      Limits.check("--callers", callers, 1, 1_024);
    }
    if (connections != null) {
      Limits.check("--connections", connections, 1, 256);
    }
    if (keys != null) {
      Limits.check("--keys", keys, 1, 1_000_000);
    }
    return new BenchPlan(
        chosen.stream().flatMap(one -> rows(one).stream()).toList(),
        unmeasured,
        warmUp == null,
        Duration.ofSeconds(duration == null ? 20 : 0),
        round,
        rounds,
        new LoadOptions(keys == null ? 10_000 : keys, valueBytes, rate),
        keys == null ? START_KEYS : keys,
        queueTimeout);
  }

  private List<Workload> chosen(boolean startable, boolean single) {
    List<Workload> chosen = new ArrayList<>();
    try {
      workloads.forEach(word -> chosen.addAll(named(word)));
    } catch (IllegalArgumentException e) {
      throw new InvalidArgumentException(String.valueOf(e.getMessage()));
    }
    if (chosen.contains(Workload.START) && !startable) {
      throw new InvalidArgumentException(
          "workload 'start' needs a server that the benchmark starts itself: omit --url");
    }
    if (rate == 0 && chosen.stream().anyMatch(RANDOM::contains)) {
      throw new InvalidArgumentException(
          "the random workloads need a mean rate of arrivals: add one, such as --rate 100");
    }
    if (chosen.isEmpty()) {
      chosen.addAll(List.of(Workload.values()));
      chosen.removeAll(QUEUES);
      chosen.removeAll(OVERLOADS);
      chosen.removeAll(RANDOM);
      chosen.removeIf(
          one -> (one == Workload.START && !(startable && single)) || (rate > 0 && !one.paced()));
    }
    chosen.stream()
        .filter(one -> rate > 0 && !one.paced())
        .findFirst()
        .ifPresent(one -> {
          throw new InvalidArgumentException(
              "workload '" + one.word() + "' does not support a fixed rate: omit --rate");
        });
    return chosen;
  }

  private static List<Workload> named(String word) {
    return switch (word) {
      case "queue" -> QUEUES;
      case "overload" -> OVERLOADS;
      case "random" -> RANDOM;
      default -> List.of(Workload.named(word));
    };
  }

  /** Returns a workload's rows. By default some workloads run with both one caller and many. */
  private List<Row> rows(Workload workload) {
    if (QUEUES.contains(workload)) {
      int length = waiters == null ? workload.callers() : waiters;
      return (connections == null ? Stream.of(1, workload.connections()) : Stream.of(connections))
          .map(count -> new Row(workload, length, Math.min(count, length)))
          .distinct()
          .toList();
    }
    List<Integer> numbers =
        callers != null
            ? List.of(callers)
            : switch (workload) {
              case PUT, LOCK -> List.of(1, workload.callers());
              default -> List.of(workload.callers());
            };
    return numbers.stream()
        .map(number -> new Row(workload, number, connections(workload, number)))
        .toList();
  }

  private int connections(Workload workload, int callers) {
    return workload == Workload.FAN_OUT
        ? callers
        : Math.min(callers, connections == null ? workload.connections() : connections);
  }
}
