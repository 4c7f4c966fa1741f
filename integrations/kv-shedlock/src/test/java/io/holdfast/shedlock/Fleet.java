package io.holdfast.shedlock;

import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.store.InMemoryStore;
import io.holdfast.kv.time.Clock;
import io.holdfast.kv.time.Scheduler;
import io.holdfast.locks.LocksOptions;
import io.holdfast.testkit.Eventually;
import io.holdfast.testkit.simulation.ClientScheduler;
import io.holdfast.testkit.simulation.VirtualScheduler;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;

/**
 * A store and the processes that share it. Time stands still until the test moves it; whatever
 * needs no time happens at once, on the calling thread, so that a test may make calls that wait.
 */
final class Fleet {
  static final Duration LEASE_TTL = Duration.ofSeconds(10);

  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  /** The lock that the processes want; not every sign of its name may be in a key. */
  static final String LOCK = "report 1.5*";

  final VirtualScheduler time = new VirtualScheduler(1);
  final KeyValueStore store = InMemoryStore.open(new AtOnce(time.client("store")));
  private long processes;

  /** A process that runs scheduled tasks. */
  final class Instance {
    final ClientScheduler life;
    final LocksOptions options;
    final HoldfastLockProvider provider;

    private Instance(KeyValueStore reached, long number) {
      life = time.client("process-" + number);
      options =
          LocksOptions.on(new AtOnce(life))
              .leaseTtl(LEASE_TTL)
              .random(new SplittableRandom(number));
      provider = HoldfastLockProvider.on(reached, options);
    }

    /** Tries to begin the task. */
    Optional<SimpleLock> begin(Duration atMost, Duration atLeast) {
      return begin(asked(LOCK, atMost, atLeast));
    }

    /** The same for any task: on a thread of its own, as none may be left on the test's. */
    Optional<SimpleLock> begin(LockConfiguration asked) {
      var answer =
          CompletableFuture.supplyAsync(
              () -> provider.lock(asked), task -> new Thread(task).start());
      return Eventually.within(TIMEOUT, answer);
    }

    /** Whether it could begin the task now; it ends it at once. */
    boolean mayBegin() {
      var lock = begin(Duration.ofMinutes(1), Duration.ZERO);
      lock.ifPresent(SimpleLock::unlock);
      return lock.isPresent();
    }
  }

  Instance instance() {
    return instance(store);
  }

  /** One that reaches the store as {@code reached}. */
  Instance instance(KeyValueStore reached) {
    return new Instance(reached, ++processes);
  }

  /** As ShedLock asks; the time of day in it is wrong, which changes nothing. */
  static LockConfiguration asked(String lock, Duration atMost, Duration atLeast) {
    return new LockConfiguration(Instant.EPOCH, lock, atMost, atLeast);
  }

  /** The threads and clocks of a process, where a task that needs no time begins at once. */
  private record AtOnce(ClientScheduler life) implements Scheduler {
    @Override
    public Clock clock() {
      return life.clock();
    }

    @Override
    public void execute(Runnable task) {
      if (life.running()) {
        task.run();
      } else {
        life.execute(task);
      }
    }

    @Override
    public Cancellation schedule(Duration delay, Runnable task) {
      return life.schedule(delay, task);
    }
  }
}
