package io.holdfast.cli.bench.load;

import io.holdfast.cli.bench.internal.QueueClient;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** What can be measured, with the rows that a comparison shows of it. */
public enum Workload {
  /** Writes of random existing keys. */
  PUT("put", "put", 64, 8),
  /** Reads of random keys, as strong as the client offers. */
  GET("get", "get", 64, 8),
  /** All callers increment one number by compare-and-set. */
  COUNTER("counter", "counter by compare-and-set", 8, 8),
  /** Each caller creates a key and deletes it. */
  CREATE_DELETE("create-delete", "create + delete pairs", 64, 8),
  /** Each caller acquires and releases a lock of its own. */
  LOCK("lock", "free lock", 64, 8),
  /** All callers want one lock. */
  CONTENDED_LOCK("contended-lock", "contended lock", 16, 16),
  /** Candidates that resign as soon as they lead, and stand again. */
  ELECTION("election", "election", 3, 3),
  /** One watcher and a steady rate of puts. */
  WATCH("watch", "watch at 500 puts/s", 1, 1),
  /** Many watchers, events as fast as they can follow. */
  FAN_OUT("fan-out", "fan-out", 100, 100),
  /** Start, memory, recovery. */
  START("start", "start", 1, 1),
  /** Waiters queue behind the holder of a mutex. */
  QUEUE_MUTEX("queue-mutex", "mutex queue", 10_000, 100),
  /** Waiters queue for a semaphore that has no free permit. */
  QUEUE_SEMAPHORE("queue-semaphore", "semaphore queue", 10_000, 100),
  /** Readers queue behind a writer. */
  QUEUE_READERS("queue-readers", "readers behind a writer", 10_000, 100);

  private final String word;
  private final String words;
  private final int callers;
  private final int connections;

  Workload(String word, String words, int callers, int connections) {
    this.word = word;
    this.words = words;
    this.callers = callers;
    this.connections = connections;
  }

  /** Its name on the command line. */
  public String word() {
    return word;
  }

  /** Its name in tables. */
  public String words() {
    return words;
  }

  /** Callers where none are given; watchers for {@link #FAN_OUT}. */
  public int callers() {
    return callers;
  }

  /** Connections where none are given. */
  public int connections() {
    return connections;
  }

  /** Whether callers can be sent at a rate. */
  public boolean paced() {
    return switch (this) {
      case PUT, GET, COUNTER, CREATE_DELETE, LOCK, WATCH -> true;
      case CONTENDED_LOCK, ELECTION, FAN_OUT, START, QUEUE_MUTEX, QUEUE_SEMAPHORE, QUEUE_READERS ->
          false;
    };
  }

  /** Whether it needs a server that tells of changes. */
  public boolean watches() {
    return this == WATCH || this == FAN_OUT;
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

  /** What a comparison shows, best first. */
  public List<Figure> headlines() {
    return switch (this) {
      case PUT, GET, COUNTER, CREATE_DELETE, LOCK, FAN_OUT -> List.of(Figure.RATE);
      case CONTENDED_LOCK -> List.of(Figure.RATE, Figure.FAIRNESS, Figure.P99);
      case ELECTION -> List.of(Figure.RATE, Figure.P99);
      case WATCH -> List.of(Figure.P50, Figure.P99);
      case START ->
          List.of(Figure.START, Figure.IDLE_MEMORY, Figure.LOADED_MEMORY, Figure.RECOVERY);
      case QUEUE_MUTEX, QUEUE_SEMAPHORE, QUEUE_READERS ->
          List.of(
              Figure.SERVED,
              Figure.LEASES_LOST,
              Figure.CONNECTIONS_DROPPED,
              Figure.RATE,
              Figure.BASELINE_RATE,
              Figure.BYTES_PER_GRANT,
              Figure.BASELINE_BYTES_PER_GRANT,
              Figure.BYTES_RATIO,
              Figure.CPU_PER_GRANT,
              Figure.BASELINE_CPU_PER_GRANT,
              Figure.CPU_RATIO);
    };
  }

  /**
   * The workload of that name.
   *
   * @throws IllegalArgumentException when there is none
   */
  public static Workload named(String word) {
    return Arrays.stream(values())
        .filter(one -> one.word.equals(word))
        .findFirst()
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "'" + word + "' is not a workload; there are " + allWords()));
  }

  private static String allWords() {
    return Arrays.stream(values()).map(Workload::word).collect(Collectors.joining(", "));
  }
}
