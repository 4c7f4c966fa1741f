package io.holdfast.recipes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.config.Audience;
import io.holdfast.config.CacheOptions;
import io.holdfast.config.CachedBucket;
import io.holdfast.config.ConfigView;
import io.holdfast.config.ConfigWriter;
import io.holdfast.config.Fleet;
import io.holdfast.config.Rollout;
import io.holdfast.election.Election;
import io.holdfast.election.Elections;
import io.holdfast.election.PartitionSet;
import io.holdfast.election.Partitions;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.Condition;
import io.holdfast.kv.Operation;
import io.holdfast.kv.Transaction;
import io.holdfast.kv.UnavailableException;
import io.holdfast.locks.CyclicBarrier;
import io.holdfast.locks.Group;
import io.holdfast.locks.GuardedBucket;
import io.holdfast.locks.Hold;
import io.holdfast.locks.Latch;
import io.holdfast.locks.Lease;
import io.holdfast.locks.Leases;
import io.holdfast.locks.Locks;
import io.holdfast.locks.MultiLock;
import io.holdfast.locks.Mutex;
import io.holdfast.locks.ReadWriteLock;
import io.holdfast.locks.Semaphore;
import io.holdfast.locks.fencing.FencedBucket;
import io.holdfast.schedule.Job;
import io.holdfast.schedule.JobOptions;
import io.holdfast.schedule.Jobs;
import io.holdfast.shedlock.HoldfastLockProvider;
import io.holdfast.shedlock.ShedLockOptions;
import io.holdfast.testkit.Eventually;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.support.LockException;

/**
 * Every recipe, which {@link RecipePairsTest} crosses with the other features. That test fails if
 * the API has a recipe that no constant {@linkplain #covers covers}.
 */
@SuppressWarnings("ImmutableEnumChecker") // The lists are immutable.
enum Recipe {
  MUTEX(Kind.LOCK, Locks.class, Mutex.class) {
    @Override
    BooleanSupplier start(RecipeClient client) throws Exception {
      return client.locks().mutex(client.name).acquire(LONG)::held;
    }
  },
  MULTI_LOCK(Kind.LOCK, MultiLock.class) {
    @Override
    BooleanSupplier start(RecipeClient client) throws Exception {
      return client.locks().multiLock(client.name, client.name + "/2").acquire(LONG)::held;
    }
  },
  READ_WRITE_LOCK(Kind.LOCK, ReadWriteLock.class) {
    @Override
    BooleanSupplier start(RecipeClient client) throws Exception {
      return client.locks().readWriteLock(client.name).writeLock().acquire(LONG)::held;
    }
  },
  SEMAPHORE(Kind.LOCK, Semaphore.class) {
    @Override
    BooleanSupplier start(RecipeClient client) throws Exception {
      return client.locks().semaphore(client.name, 1).acquire(LONG)::held;
    }
  },
  FENCED_WRITES(Kind.LOCK, GuardedBucket.class, FencedBucket.class) {
    @Override
    BooleanSupplier start(RecipeClient client) throws Exception {
      var hold = client.locks().mutex(client.name).acquire(LONG);
      var bucket = client.store.bucket(client.options.bucket());
      var write =
          Transaction.when(new Condition.KeyAbsent("absent"))
              .then(Operation.Put.of("guarded", Bytes.EMPTY))
              .build();
      assertInstanceOf(
          Transaction.Result.Committed.class, new GuardedBucket(bucket, hold).commit(write));
      assertTrue(new FencedBucket(bucket).put("fenced", hold.token(), Bytes.EMPTY) > 0);
      return hold::held;
    }
  },
  SHEDLOCK(Kind.LOCK, HoldfastLockProvider.class) {
    @Override
    BooleanSupplier start(RecipeClient client) throws Exception {
      // Otherwise a restored store would keep the task locked for its hour.
      var tasks = ShedLockOptions.DEFAULT.takeoverAfterLease();
      var provider = client.open(HoldfastLockProvider.on(client.store, client.options, tasks));
      Eventually.until(
          LONG,
          "the task's lock",
          () -> {
            var task =
                new LockConfiguration(
                    Instant.now(), client.name, Duration.ofHours(1), Duration.ofSeconds(1));
            try {
              return provider.lock(task).isPresent();
            } catch (LockException delayed) {
              return false;
            }
          });
      return NOTHING; // ShedLock's API does not say whether a lock is still held.
    }
  },
  LATCH(Kind.OTHER, Latch.class) {
    @Override
    BooleanSupplier start(RecipeClient client) throws Exception {
      Latch latch = client.locks().latch(client.name, 1);
      latch.countDown("part");
      assertTrue(latch.await(LONG));
      return NOTHING;
    }
  },
  BARRIER(Kind.OTHER, CyclicBarrier.class) {
    @Override
    BooleanSupplier start(RecipeClient client) throws Exception {
      CyclicBarrier barrier = client.locks().cyclicBarrier(client.name, 2);
      var other = barrier.awaitAsync(LONG);
      assertEquals(1, barrier.await(LONG) + other.get());
      return NOTHING;
    }
  },
  LEASE(Kind.OTHER, Leases.class) {
    @Override
    BooleanSupplier start(RecipeClient client) throws Exception {
      Lease lease =
          client.open(Leases.on(client.store, client.options)).grant(client.options.leaseTtl());
      lease.keepAlive();
      Eventually.once(LONG, UnavailableException.class, () -> lease.put(client.name, Bytes.EMPTY));
      return () -> !lease.safeFor().isZero();
    }
  },
  GROUP(Kind.OTHER, Group.class) {
    @Override
    BooleanSupplier start(RecipeClient client) throws Exception {
      Group group = client.open(Leases.on(client.store, client.options)).group(client.name);
      var joined = Eventually.once(LONG, UnavailableException.class, () -> group.join(Bytes.EMPTY));
      assertEquals(List.of(joined.member()), group.members());
      return NOTHING;
    }
  },
  ELECTION(Kind.OTHER, Elections.class, Election.class) {
    @Override
    BooleanSupplier start(RecipeClient client) throws Exception {
      var election = client.open(Elections.on(client.store, client.options)).election(client.name);
      return election.campaign(Bytes.EMPTY, LONG).orElseThrow()::isLeader;
    }
  },
  PARTITIONS(Kind.OTHER, Partitions.class, PartitionSet.class) {
    @Override
    BooleanSupplier start(RecipeClient client) throws Exception {
      var owned = new CompletableFuture<Hold>();
      var set =
          client.open(Partitions.on(client.store, client.options)).of(client.name, List.of("a"));
      client.open(
          set.run((partition, hold) -> {
            owned.complete(hold);
            new CountDownLatch(1).await();
          }));
      return Eventually.within(LONG, owned)::held;
    }
  },
  JOBS(Kind.OTHER, Jobs.class) {
    @Override
    BooleanSupplier start(RecipeClient client) throws Exception {
      return runJob(client, JobOptions.DEFAULT.onLeader());
    }
  },
  SPREAD_JOBS(Kind.OTHER) {
    @Override
    BooleanSupplier start(RecipeClient client) throws Exception {
      return runJob(client, JobOptions.DEFAULT.spread());
    }
  },
  CONFIGURATION(Kind.SETTINGS, ConfigView.class, ConfigWriter.class, Fleet.class, Rollout.class) {
    @Override
    BooleanSupplier start(RecipeClient client) throws Exception {
      var view =
          client.open(
              ConfigView.on(
                  client.store, client.settings, options -> options.instance(client.name)));
      var value = view.value(client.name, "");
      String next = UUID.randomUUID().toString();
      var rollout = Rollout.on(client.settings());
      rollout.stage(
          ConfigWriter.on(client.settings()).edit().put(client.name, next), Audience.percent(100));
      rollout.promote();
      Eventually.until(
          LONG,
          "the value and the instance's report",
          () ->
              value.get().equals(next)
                  && !Fleet.of(client.store, client.settings).instances().isEmpty());
      return NOTHING;
    }
  },
  CACHE(Kind.SETTINGS, CachedBucket.class) {
    @Override
    BooleanSupplier start(RecipeClient client) throws Exception {
      var cache =
          client.open(
              CachedBucket.of(client.settings(), CacheOptions.on(client.options.scheduler())));
      long revision = client.settings().put(client.name, "value");
      assertEquals(revision, cache.get(client.name, revision).orElseThrow().revision());
      return NOTHING;
    }
  };

  /** How a recipe differs for the other features. */
  enum Kind {
    /** Its lasting hold is a problem in {@code status}. */
    LOCK,
    /** It needs a bucket that an administrator has created. */
    SETTINGS,
    OTHER
  }

  /** The result of a recipe that excludes nobody. */
  static final BooleanSupplier NOTHING = () -> false;

  private static final Duration LONG = Duration.ofSeconds(60);

  final Kind kind;

  /** The types of the API that this recipe uses. */
  final List<Class<?>> covers;

  Recipe(Kind kind, Class<?>... covers) {
    this.kind = kind;
    this.covers = List.of(covers);
  }

  /**
   * Uses the recipe, and keeps what it has acquired.
   *
   * @return whether the client still believes that it excludes others
   */
  abstract BooleanSupplier start(RecipeClient client) throws Exception;

  String id() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  private static BooleanSupplier runJob(RecipeClient client, JobOptions options) throws Exception {
    var running = new AtomicBoolean();
    Jobs jobs = client.open(Jobs.on(client.store, client.options));
    jobs.start(
        options,
        Job.cron(
            client.name,
            "0 0 29 2 *",
            ZoneOffset.UTC,
            run -> {
              running.set(true);
              try {
                new CountDownLatch(1).await();
              } finally {
                running.set(false);
              }
            }));
    Eventually.until(
        LONG,
        "the job's definition",
        () -> jobs.statuses().stream().anyMatch(job -> job.job().equals(client.name)));
    jobs.trigger(client.name);
    Eventually.until(LONG, "the job's run", running::get);
    return running::get;
  }
}
