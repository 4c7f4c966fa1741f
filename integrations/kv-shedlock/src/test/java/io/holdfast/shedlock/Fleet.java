package io.holdfast.shedlock;

import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.store.InMemoryStore;
import io.holdfast.locks.LocksOptions;
import io.holdfast.simulation.support.ForwardingScheduler;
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
 * A store and the processes that share it, in virtual time. Tasks without a delay run on the
 * calling thread, so a test may make blocking calls.
 */
final class Fleet {
  static final Duration LEASE_TTL = Duration.ofSeconds(10);

  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  /** The contended lock. Its name has characters that a key may not contain. */
  static final String LOCK = "report 1.5*";

  final VirtualScheduler time = new VirtualScheduler(1);
  final KeyValueStore store = InMemoryStore.open(new AtOnce(time.client("store")));
  private long processes;

  /** A process that runs scheduled tasks. */
  final class Instance {
    final ClientScheduler life;
    final LocksOptions options;
    final HoldfastLockProvider provider;

    private Instance(KeyValueStore reached, ShedLockOptions tasks, long number) {
      life = time.client("process-" + number);
      options =
          LocksOptions.on(new AtOnce(life))
              .leaseTtl(LEASE_TTL)
              .random(new SplittableRandom(number));
      provider = HoldfastLockProvider.on(reached, options, tasks);
    }

    /** Tries to begin the task. */
    Optional<SimpleLock> begin(Duration atMost, Duration atLeast) {
      return begin(asked(LOCK, atMost, atLeast));
    }

    /** Tries to start any task. Uses another thread, so that no lock stays bound to the test's. */
    Optional<SimpleLock> begin(LockConfiguration asked) {
      var answer =
          CompletableFuture.supplyAsync(
              () -> provider.lock(asked), task -> new Thread(task).start());
      return Eventually.within(TIMEOUT, answer);
    }

    /** Returns whether the task can start now, and ends it at once. */
    boolean mayBegin() {
      var lock = begin(Duration.ofMinutes(1), Duration.ZERO);
      lock.ifPresent(SimpleLock::unlock);
      return lock.isPresent();
    }
  }

  Instance instance() {
    return instance(store);
  }

  /** Returns a process that uses {@code reached} as its store. */
  Instance instance(KeyValueStore reached) {
    return new Instance(reached, ShedLockOptions.DEFAULT, ++processes);
  }

  /** Returns a process whose tasks are unlocked when its lease expires. */
  Instance takenOver() {
    return new Instance(store, ShedLockOptions.DEFAULT.takeoverAfterLease(), ++processes);
  }

  /** Returns a request like ShedLock's. Its time of day is wrong, which must not matter. */
  static LockConfiguration asked(String lock, Duration atMost, Duration atLeast) {
    return new LockConfiguration(Instant.EPOCH, lock, atMost, atLeast);
  }

  /** The scheduler of a process. Tasks without a delay start at once. */
  private static final class AtOnce extends ForwardingScheduler {
    private final ClientScheduler life;

    AtOnce(ClientScheduler life) {
      super(life);
      this.life = life;
    }

    @Override
    public void execute(Runnable task) {
      if (life.running()) {
        task.run();
      } else {
        life.execute(task);
      }
    }
  }
}
