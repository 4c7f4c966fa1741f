package io.holdfast.cli.faults;

import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.time.ThreadScheduler;
import io.holdfast.locks.Locks;
import io.holdfast.locks.LocksOptions;
import io.holdfast.locks.MutexHandle;
import io.holdfast.net.remote.RemoteOptions;
import io.holdfast.net.remote.RemoteStore;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Random;

/**
 * A process whose workers increment {@link GuardedCounters} under mutexes, until it is killed or
 * the counters close.
 */
final class CountingWorkers {
  static final int THREADS = 4;
  static final Duration LEASE_TTL = Duration.ofSeconds(2);

  private static final List<String> LOCKS = List.of("orders", "stock", "mail");
  private static final Duration LONGEST_WAIT = Duration.ofSeconds(20);

  /** One of so many sections takes long, so that faults hit it in the middle. */
  private static final int SHORT_SECTIONS = 8;

  static final Duration LONG_WORK = Duration.ofMillis(200);

  private CountingWorkers() {}

  /** Arguments: its name, the counters' port, the URLs of the cluster. */
  public static void main(String... arguments) throws Exception {
    String name = arguments[0];
    int port = Integer.parseInt(arguments[1]);
    List<String> urls = List.of(arguments).subList(2, arguments.length);
    try (var scheduler = ThreadScheduler.create(name);
        KeyValueStore store = connect(urls);
        var locks = Locks.on(store, LocksOptions.on(scheduler).owner(name).leaseTtl(LEASE_TTL))) {
      var workers = new Thread[THREADS];
      for (int i = 0; i < THREADS; i++) {
        var counters =
            new GuardedCounters.Client(port, name + " " + ProcessHandle.current().pid() + "-" + i);
        var random = new Random(ProcessHandle.current().pid() * 31 + i);
        workers[i] = new Thread(() -> work(locks, counters, random), "worker-" + i);
        workers[i].start();
      }
      for (Thread worker : workers) {
        worker.join();
      }
    }
  }

  static KeyValueStore connect(List<String> urls) throws IOException, InterruptedException {
    var options =
        RemoteOptions.to(urls.toArray(String[]::new))
            .connectTimeout(Duration.ofSeconds(1))
            .requestTimeout(Duration.ofSeconds(5))
            .attemptTimeout(Duration.ofMillis(500))
            .build();
    return Insist.on(
        "connecting to " + urls,
        () -> {
          try {
            return RemoteStore.connect(options);
          } catch (HoldfastException notYet) {
            throw new IOException(notYet);
          }
        });
  }

  private static void work(Locks locks, GuardedCounters.Client counters, Random random) {
    try {
      while (true) {
        String name = LOCKS.get(random.nextInt(LOCKS.size()));
        try (MutexHandle held = locks.mutex(name).acquire(LONGEST_WAIT)) {
          Duration work = random.nextInt(SHORT_SECTIONS) == 0 ? LONG_WORK : Duration.ZERO;
          // Checked after the reply: if the lock is still held, there can be no later holder.
          if (!counters.add(name, held.token(), work) && held.held()) {
            counters.violation(held.token() + " was refused while it was held");
          }
        } catch (HoldfastException faults) {
          // A timeout or a lost lock. The next round shows whether the cluster has recovered.
        }
      }
    } catch (IOException | InterruptedException end) {
      // The test has ended.
    }
  }
}
