package io.holdfast.cli.bench.load;

import io.holdfast.cli.bench.target.BenchClient;
import io.holdfast.cli.bench.target.BenchLock;
import io.holdfast.cli.bench.target.BenchTarget;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/** Prepares workloads: connects, writes the initial data and creates each caller's operation. */
public final class Loads {
  private static final long WATCHED_PUTS_PER_SECOND = 500;
  private static final int MAX_REFUSALS = 100_000;

  private Loads() {}

  /** Prepares {@code row} for {@code target}. */
  public static Load prepare(Row row, BenchTarget target, LoadOptions options) throws Exception {
    List<BenchClient> clients = new ArrayList<>();
    try {
      // Watch workloads need an extra connection for the puts.
      int more = row.workload().watches() ? 1 : 0;
      for (int i = 0; i < row.connections() + more; i++) {
        clients.add(target.connect());
      }
      return load(row, clients, options);
    } catch (Exception e) {
      Closeables.quietly(Closeables.all(clients));
      throw e;
    }
  }

  private static Load load(Row row, List<BenchClient> clients, LoadOptions options)
      throws Exception {
    AutoCloseable closing = Closeables.all(clients);
    byte[] value = value(options.valueBytes());
    BenchClient last = clients.get(clients.size() - 1);
    long perSecond = options.perSecond();
    return switch (row.workload()) {
      case WATCH ->
          new WatchLoad(
              row,
              clients.get(0),
              last,
              value,
              perSecond == 0 ? WATCHED_PUTS_PER_SECOND : perSecond,
              closing);
      case RANDOM_WATCH -> new WatchLoad(row, clients.get(0), last, value, perSecond, closing);
      case FAN_OUT -> new FanOutLoad(clients.subList(0, clients.size() - 1), last, value, closing);
      case CONTENDED_LOCK, ELECTION -> {
        List<BenchLock> locks = new ArrayList<>();
        for (int caller = 0; caller < row.callers(); caller++) {
          var client = clients.get(caller % clients.size());
          locks.add(
              row.workload() == Workload.ELECTION
                  ? client.leadership("leader")
                  : client.lock("contended"));
        }
        yield new ContendedLockLoad(locks, closing);
      }
      case QUEUE_MUTEX, QUEUE_SEMAPHORE, QUEUE_READERS ->
          throw new IllegalArgumentException("cannot prepare a queue workload here; use QueueLoad");
      case OVERLOAD_HOT, OVERLOAD_SEMAPHORE, OVERLOAD_FREE ->
          throw new IllegalArgumentException("cannot prepare an overload here; use OverloadLoad");
      case START ->
          throw new IllegalArgumentException("the start workload is not a load; use StartProbe");
      case PUT, GET, COUNTER, CREATE_DELETE, LOCK, RANDOM_ACQUIRE, RANDOM_PUT, RANDOM_GET -> {
        fill(row, clients, value, options);
        List<Operation> operations = new ArrayList<>();
        for (int caller = 0; caller < row.callers(); caller++) {
          operations.add(
              operation(row, caller, clients.get(caller % clients.size()), value, options));
        }
        yield new CallerLoad(
            operations, Pace.at(perSecond, row.workload().arrivesAtRandom()), closing);
      }
    };
  }

  private static Operation operation(
      Row row, int caller, BenchClient client, byte[] value, LoadOptions options) throws Exception {
    var random = new SplittableRandom(caller);
    return switch (row.workload()) {
      case PUT, RANDOM_PUT ->
          () -> {
            client.put(key(random.nextInt(options.keys())), value);
            return 0;
          };
      case GET, RANDOM_GET ->
          () -> {
            client.get(key(random.nextInt(options.keys())));
            return 0;
          };
      case COUNTER ->
          () -> {
            int refused = 0;
            while (!client.increment("counter")) {
              if (++refused == MAX_REFUSALS) {
                throw new IllegalStateException(
                    "an increment was refused " + MAX_REFUSALS + " times in a row");
              }
            }
            return refused;
          };
      case CREATE_DELETE -> {
        String key = "pair." + caller;
        yield () -> {
          client.create(key, value);
          client.delete(key);
          return 0;
        };
      }
      case LOCK -> {
        BenchLock lock = client.lock("free-" + caller);
        yield () -> {
          lock.acquire();
          lock.release();
          return 0;
        };
      }
      case RANDOM_ACQUIRE -> new Acquire(client.lock("free-" + caller));
      case CONTENDED_LOCK,
          ELECTION,
          WATCH,
          RANDOM_WATCH,
          FAN_OUT,
          START,
          QUEUE_MUTEX,
          QUEUE_SEMAPHORE,
          QUEUE_READERS,
          OVERLOAD_HOT,
          OVERLOAD_SEMAPHORE,
          OVERLOAD_FREE ->
          throw new IllegalArgumentException(row.workload() + " has no per-caller operation");
    };
  }

  private record Acquire(BenchLock lock) implements Operation {
    @Override
    public int run() throws Exception {
      lock.acquire();
      return 0;
    }

    @Override
    public void undo() throws Exception {
      lock.release();
    }
  }

  private static void fill(Row row, List<BenchClient> clients, byte[] value, LoadOptions options)
      throws Exception {
    switch (row.workload()) {
      case PUT, GET, RANDOM_PUT, RANDOM_GET -> KeyFill.write(clients, options.keys(), value);
      case COUNTER -> clients.get(0).put("counter", "0".getBytes(StandardCharsets.US_ASCII));
      default -> {}
    }
  }

  static String key(int number) {
    return "key." + number;
  }

  /** Returns a deterministic pseudo-random value of the given size. */
  public static byte[] value(int bytes) {
    var value = new byte[bytes];
    new SplittableRandom(bytes).nextBytes(value);
    return value;
  }
}
