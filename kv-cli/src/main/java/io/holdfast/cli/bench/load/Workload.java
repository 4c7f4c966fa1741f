package io.holdfast.cli.bench.load;

import io.holdfast.cli.bench.target.QueueClient;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** The benchmark workloads and their defaults. */
public enum Workload {
  /** Writes of random existing keys. */
  PUT("put", "put", 64, 8),
  /** Reads of random keys, at the strongest consistency that the client offers. */
  GET("get", "get", 64, 8),
  /** All callers increment one number by compare-and-set. */
  COUNTER("counter", "counter by compare-and-set", 8, 8),
  /** Each caller creates a key and deletes it. */
  CREATE_DELETE("create-delete", "create + delete pairs", 64, 8),
  /** Each caller acquires and releases its own uncontended lock. */
  LOCK("lock", "free lock", 64, 8),
  /** All callers compete for one lock. */
  CONTENDED_LOCK("contended-lock", "contended lock", 16, 16),
  /** Candidates resign as soon as they are elected, then campaign again. */
  ELECTION("election", "election", 3, 3),
  /** One watcher and a steady rate of puts. */
  WATCH("watch", "watch at 500 puts/s", 1, 1),
  /** Many watchers at the highest event rate they can sustain. */
  FAN_OUT("fan-out", "fan-out", 100, 100),
  /** Startup time, memory use and crash recovery time. */
  START("start", "start", 1, 1),
  /** Waiters queue behind the holder of a mutex. */
  QUEUE_MUTEX("queue-mutex", "mutex queue", 10_000, 100),
  /** Waiters queue for a semaphore that has no free permit. */
  QUEUE_SEMAPHORE("queue-semaphore", "semaphore queue", 10_000, 100),
  /** Readers queue behind a writer. */
  QUEUE_READERS("queue-readers", "readers behind a writer", 10_000, 100),
  /** More callers arrive at one mutex than it can serve. */
  OVERLOAD_HOT("overload-hot", "overload of one mutex", 16, 4),
  /** More callers arrive at one semaphore than it can serve. */
  OVERLOAD_SEMAPHORE("overload-semaphore", "overload of one semaphore", 16, 4),
  /** More callers arrive at free mutexes than the server can serve. */
  OVERLOAD_FREE("overload-free", "overload of free mutexes", 256, 4),
  /** Acquires of free locks arrive at random. The release is not timed. */
  RANDOM_ACQUIRE("random-acquire", "acquire, random arrivals", 64, 4),
  /** Puts arrive at random. */
  RANDOM_PUT("random-put", "put, random arrivals", 64, 4),
  /** Gets arrive at random. */
  RANDOM_GET("random-get", "get, random arrivals", 64, 4),
  /** One watcher, and puts that arrive at random. */
  RANDOM_WATCH("random-watch", "watch, random arrivals", 64, 1);

  private final String word;
  private final String label;
  private final int callers;
  private final int connections;

  Workload(String word, String label, int callers, int connections) {
    this.word = word;
    this.label = label;
    this.callers = callers;
    this.connections = connections;
  }

  /** Returns the name used on the command line. */
  public String word() {
    return word;
  }

  /** Returns the label used in tables. */
  public String label() {
    return label;
  }

  /** Returns the default number of callers, or of watchers for {@link #FAN_OUT}. */
  public int callers() {
    return callers;
  }

  /** Returns the default number of connections. */
  public int connections() {
    return connections;
  }

  /** Returns whether the workload supports a fixed request rate. */
  public boolean paced() {
    return switch (this) {
      case PUT, GET, COUNTER, CREATE_DELETE, LOCK, WATCH -> true;
      case RANDOM_ACQUIRE, RANDOM_PUT, RANDOM_GET, RANDOM_WATCH -> true;
      case CONTENDED_LOCK,
          ELECTION,
          FAN_OUT,
          START,
          QUEUE_MUTEX,
          QUEUE_SEMAPHORE,
          QUEUE_READERS,
          OVERLOAD_HOT,
          OVERLOAD_SEMAPHORE,
          OVERLOAD_FREE ->
          false;
    };
  }

  /** Returns whether the workload needs watches. */
  public boolean watches() {
    return this == WATCH || this == FAN_OUT || this == RANDOM_WATCH;
  }

  boolean arrivesAtRandom() {
    return List.of(RANDOM_ACQUIRE, RANDOM_PUT, RANDOM_GET, RANDOM_WATCH).contains(this);
  }

  /** Returns whether callers arrive at multiples of the measured capacity. */
  public boolean overloads() {
    return this == OVERLOAD_HOT || this == OVERLOAD_SEMAPHORE || this == OVERLOAD_FREE;
  }

  /** Returns what the waiters request, or empty if this is not a queue workload. */
  public Optional<QueueClient.Kind> queue() {
    return switch (this) {
      case QUEUE_MUTEX -> Optional.of(QueueClient.Kind.MUTEX);
      case QUEUE_SEMAPHORE -> Optional.of(QueueClient.Kind.SEMAPHORE);
      case QUEUE_READERS -> Optional.of(QueueClient.Kind.READERS);
      default -> Optional.empty();
    };
  }

  /** Returns the metrics shown in a comparison, most important first. */
  public List<Metric> headlines() {
    return switch (this) {
      case PUT, GET, COUNTER, CREATE_DELETE, LOCK, FAN_OUT -> List.of(Metric.RATE);
      case CONTENDED_LOCK -> List.of(Metric.RATE, Metric.FAIRNESS, Metric.P99);
      case ELECTION -> List.of(Metric.RATE, Metric.P99);
      case WATCH, RANDOM_ACQUIRE, RANDOM_PUT, RANDOM_GET, RANDOM_WATCH ->
          List.of(Metric.P50, Metric.P99);
      case START ->
          List.of(
              Metric.START,
              Metric.IDLE_MEMORY,
              Metric.IDLE_CPU,
              Metric.IDLE_THREADS,
              Metric.LOADED_MEMORY,
              Metric.RECOVERY);
      case QUEUE_MUTEX, QUEUE_SEMAPHORE, QUEUE_READERS ->
          List.of(
              Metric.SERVED,
              Metric.LEASES_LOST,
              Metric.CONNECTIONS_DROPPED,
              Metric.RATE,
              Metric.BASELINE_RATE,
              Metric.BYTES_PER_GRANT,
              Metric.BASELINE_BYTES_PER_GRANT,
              Metric.BYTES_RATIO,
              Metric.CPU_PER_GRANT,
              Metric.BASELINE_CPU_PER_GRANT,
              Metric.CPU_RATIO);
      case OVERLOAD_HOT, OVERLOAD_SEMAPHORE, OVERLOAD_FREE ->
          List.of(
              Metric.CAPACITY,
              Metric.SUCCESSFUL_AT_1,
              Metric.SUCCESSFUL_AT_2,
              Metric.SUCCESSFUL_AT_10,
              Metric.OFFERED_AT_10,
              Metric.LEASES_LOST,
              Metric.GRANT_AFTER_LOAD,
              Metric.PEAK_CLIENT_CPU);
    };
  }

  /**
   * Looks up a workload by its command-line name.
   *
   * @throws IllegalArgumentException if there is no such workload
   */
  public static Workload named(String word) {
    return Arrays.stream(values())
        .filter(one -> one.word.equals(word))
        .findFirst()
        .orElseThrow(() ->
            new IllegalArgumentException(
                "'" + word + "' is not a workload; expected one of " + allWords()));
  }

  private static String allWords() {
    return Arrays.stream(values()).map(Workload::word).collect(Collectors.joining(", "));
  }
}
