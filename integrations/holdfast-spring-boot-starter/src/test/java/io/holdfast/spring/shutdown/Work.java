package io.holdfast.spring.shutdown;

import static java.util.concurrent.CompletableFuture.runAsync;

import io.holdfast.election.Elections;
import io.holdfast.election.Partitions;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.time.ThreadScheduler;
import io.holdfast.locks.Locks;
import io.holdfast.locks.LocksOptions;
import io.holdfast.schedule.Job;
import io.holdfast.schedule.JobOptions;
import io.holdfast.schedule.Jobs;
import io.holdfast.shedlock.HoldfastLockProvider;
import io.holdfast.shedlock.ShedLockOptions;
import io.holdfast.spring.DistributedLock;
import io.holdfast.spring.internal.method.LockedProxy;
import io.holdfast.testkit.Eventually;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.function.UnaryOperator;
import net.javacrumbs.shedlock.core.LockConfiguration;
import reactor.core.publisher.Mono;

/** Every kind of work that Holdfast knows to be running under a lock. */
enum Work {
  TASK,
  STAGE,
  UNCANCELLABLE_STAGE,
  PERMIT_STAGE,
  BLOCKING_METHOD,
  STAGE_METHOD,
  ASYNC_METHOD,
  MONO_METHOD,
  SHEDLOCK,
  LEASED_SHEDLOCK,
  LEADER,
  JOB,
  SPREAD_JOB,
  PARTITION;

  private static final Duration LONG = Duration.ofMinutes(5);
  private static final Executor NEW_THREAD = task -> new Thread(task).start();

  interface Drain {
    Object within(Duration timeout) throws InterruptedException;
  }

  /** The ways to end a client. {@code locks} is null unless it is a lock client. */
  record Client(Runnable closer, Drain drain, Locks locks) implements AutoCloseable {
    @Override
    public void close() {
      closer.run();
    }
  }

  static class Methods {
    @DistributedLock(name = "#{#p0}", timeout = "5m")
    boolean blocking(String name, Runnable body) {
      body.run();
      return true;
    }

    @DistributedLock(name = "#{#p0}", timeout = "5m")
    CompletableFuture<Void> stage(String name, Runnable body) {
      return runAsync(body, NEW_THREAD);
    }

    @DistributedLock(name = "#{#p0}", timeout = "5m", async = true)
    CompletableFuture<Void> async(String name, Runnable body) {
      return runAsync(body, NEW_THREAD);
    }

    @DistributedLock(name = "#{#p0}", timeout = "5m")
    Mono<Void> mono(String name, Runnable body) {
      return Mono.fromFuture(runAsync(body, NEW_THREAD));
    }
  }

  /** Returns whether a loss cancels the work, so that its end stays unknown. */
  boolean isCancelled() {
    return this == STAGE || this == PERMIT_STAGE || this == ASYNC_METHOD || this == MONO_METHOD;
  }

  boolean isJob() {
    return this == JOB || this == SPREAD_JOB;
  }

  boolean isSupervised() {
    return this == LEADER || isJob() || this == PARTITION;
  }

  boolean usesLockClient() {
    return !isSupervised() && this != SHEDLOCK && this != LEASED_SHEDLOCK;
  }

  /** Opens a client that runs {@code body} once it has the lock {@code name}. */
  Client start(
      KeyValueStore store, UnaryOperator<LocksOptions> options, String name, Runnable body) {
    return switch (this) {
      case SHEDLOCK, LEASED_SHEDLOCK -> {
        var threads = ThreadScheduler.create(name);
        var chosen = options.apply(LocksOptions.on(threads));
        var tasks =
            this == SHEDLOCK
                ? ShedLockOptions.DEFAULT
                : ShedLockOptions.DEFAULT.takeoverAfterLease();
        var provider = HoldfastLockProvider.on(store, chosen, tasks);
        Duration maximum = this == SHEDLOCK ? chosen.leaseTtl().multipliedBy(3) : LONG;
        inBackground(() -> runTask(provider, name, maximum, body));
        yield new Client(
            () -> {
              provider.close();
              threads.close();
            },
            provider::drain,
            null);
      }
      case LEADER -> {
        var elections = Elections.on(store, options);
        elections.election(name).runWhileLeader(Bytes.EMPTY, term -> body.run());
        yield new Client(elections::close, elections::drain, null);
      }
      case JOB, SPREAD_JOB -> {
        var jobs = Jobs.on(store, options);
        jobs.start(
            this == JOB ? JobOptions.DEFAULT.onLeader() : JobOptions.DEFAULT.spread(),
            Job.every(name, Duration.ofSeconds(1), run -> body.run()));
        yield new Client(jobs::close, jobs::drain, null);
      }
      case PARTITION -> {
        var partitions = Partitions.on(store, options);
        // Workers with one name share an assignment, so the second queues behind the first.
        partitions
            .of("set", List.of(name))
            .as("worker", Duration.ZERO)
            .run((partition, hold) -> body.run());
        yield new Client(partitions::close, partitions::drain, null);
      }
      default -> {
        var locks = Locks.on(store, options);
        inBackground(() -> run(locks, name, body));
        yield new Client(locks::close, locks::drain, locks);
      }
    };
  }

  private Object run(Locks locks, String name, Runnable body) throws InterruptedException {
    var mutex = locks.mutex(name);
    Methods methods = LockedProxy.of(new Methods(), locks);
    return switch (this) {
      case TASK ->
          mutex.whileHeld(
              LONG,
              held -> {
                body.run();
                return true;
              });
      case STAGE -> mutex.whileHeldAsync(LONG, held -> runAsync(body, NEW_THREAD));
      case UNCANCELLABLE_STAGE ->
          mutex.whileHeldAsync(LONG, held -> runAsync(body, NEW_THREAD).minimalCompletionStage());
      case PERMIT_STAGE ->
          locks.semaphore(name, 1).whileHeldAsync(LONG, held -> runAsync(body, NEW_THREAD));
      case BLOCKING_METHOD -> methods.blocking(name, body);
      case STAGE_METHOD -> methods.stage(name, body);
      case ASYNC_METHOD -> methods.async(name, body);
      case MONO_METHOD -> methods.mono(name, body).toFuture();
      default -> throw new AssertionError(this);
    };
  }

  private static boolean runTask(
      HoldfastLockProvider provider, String name, Duration maximum, Runnable body)
      throws Exception {
    Eventually.until(
        LONG,
        "the task has run",
        () -> {
          var lock =
              provider.lock(new LockConfiguration(Instant.now(), name, maximum, Duration.ZERO));
          if (lock.isPresent()) {
            body.run();
            lock.get().unlock();
          }
          return lock.isPresent();
        });
    return true;
  }

  private static void inBackground(Callable<?> call) {
    NEW_THREAD.execute(new FutureTask<>(call));
  }
}
