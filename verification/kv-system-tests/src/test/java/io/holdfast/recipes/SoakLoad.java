package io.holdfast.recipes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.config.CacheOptions;
import io.holdfast.config.CachedBucket;
import io.holdfast.config.ConfigView;
import io.holdfast.config.ConfigWriter;
import io.holdfast.election.Elections;
import io.holdfast.election.Partitions;
import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.Operation;
import io.holdfast.kv.Transaction;
import io.holdfast.kv.WatchOptions;
import io.holdfast.locks.GuardedBucket;
import io.holdfast.locks.Leases;
import io.holdfast.locks.Locks;
import io.holdfast.locks.LocksOptions;
import io.holdfast.schedule.Job;
import io.holdfast.schedule.JobOptions;
import io.holdfast.schedule.Jobs;
import io.holdfast.shedlock.HoldfastLockProvider;
import io.holdfast.testkit.Eventually;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import net.javacrumbs.shedlock.core.LockConfiguration;

/**
 * Uses each {@link Recipe} under a new name every time, through clients that stay open, and leaves
 * nothing stored for long. Thread-safe.
 */
final class SoakLoad implements AutoCloseable {
  private static final Duration LONG = Duration.ofSeconds(60);

  private final Deque<AutoCloseable> opened = new ArrayDeque<>();
  private final Locks locks;
  private final Leases leases;
  private final Elections elections;
  private final Partitions partitions;
  private final Jobs jobs;
  private final Jobs spreadJobs;
  private final HoldfastLockProvider shedLock;
  private final Bucket lockBucket;
  private final Bucket data;
  private final Bucket settings;
  private final ConfigView view;
  private final CachedBucket cache;

  SoakLoad(KeyValueStore store, LocksOptions options) throws InterruptedException {
    data =
        store.openOrCreateBucket(BucketConfig.builder("data").ttl(Duration.ofSeconds(20)).build());
    settings = store.openOrCreateBucket(BucketConfig.of("settings"));
    locks = open(Locks.on(store, options));
    locks.mutex("first").acquire(LONG).close();
    lockBucket = store.bucket(options.bucket());
    leases = open(Leases.on(store, options));
    elections = open(Elections.on(store, options));
    partitions = open(Partitions.on(store, options));
    shedLock = open(HoldfastLockProvider.on(store, options));
    jobs = open(Jobs.on(store, options));
    jobs.start(
        JobOptions.DEFAULT.onLeader(), Job.every("steady", Duration.ofSeconds(5), run -> {}));
    spreadJobs = open(Jobs.on(store, options.bucket("spread-jobs")));
    spreadJobs.start(
        JobOptions.DEFAULT.spread(), Job.every("steady", Duration.ofSeconds(5), run -> {}));
    view = open(ConfigView.on(store, "settings", each -> each.instance("soak")));
    cache = open(CachedBucket.of(data, CacheOptions.on(options.scheduler()).maxKeys(50)));
  }

  private <T extends AutoCloseable> T open(T client) {
    opened.push(client);
    return client;
  }

  Locks locks() {
    return locks;
  }

  /** Overwrites one key. */
  void put(Bytes value) throws InterruptedException {
    data.put("large", value);
  }

  /** Uses a recipe once. Has no default branch, so that a new recipe must be added here. */
  void use(Recipe recipe, String name) throws Exception {
    AutoCloseable result =
        switch (recipe) {
          case MUTEX -> locks.mutex(name).acquire(LONG);
          case MULTI_LOCK -> locks.multiLock(name, name + "/2").acquire(LONG);
          case READ_WRITE_LOCK -> locks.readWriteLock(name).writeLock().acquire(LONG);
          case SEMAPHORE -> locks.semaphore(name, 2).acquire(LONG);
          case FENCED_WRITES -> guardedWrite(name);
          case SHEDLOCK ->
              shedLock
                      .lock(new LockConfiguration(Instant.now(), name, LONG, Duration.ZERO))
                      .orElseThrow()
                  ::unlock;
          case LATCH -> latch(name);
          case BARRIER -> barrier(name);
          case LEASE -> lease(name);
          case GROUP -> leases.group(name).join(Bytes.EMPTY);
          case ELECTION -> elections.election(name).campaign(Bytes.EMPTY, LONG).orElseThrow();
          case PARTITIONS -> partition(name);
          case JOBS -> job(jobs, name);
          case SPREAD_JOBS -> job(spreadJobs, name);
          case CONFIGURATION -> setting(name);
          case CACHE -> cachedRead(name);
        };
    result.close();
  }

  private AutoCloseable guardedWrite(String name) throws InterruptedException {
    var hold = locks.mutex(name).acquire(LONG);
    var put = Operation.Put.of("guarded", Bytes.utf8(name));
    new GuardedBucket(lockBucket, hold).commit(new Transaction(List.of(), List.of(put)));
    return hold;
  }

  private AutoCloseable latch(String name) throws InterruptedException {
    var latch = locks.latch(name, 1);
    latch.countDown("part");
    assertTrue(latch.await(LONG));
    return latch::delete;
  }

  private AutoCloseable barrier(String name) throws Exception {
    var barrier = locks.cyclicBarrier(name, 2);
    var other = barrier.awaitAsync(LONG);
    assertEquals(1, barrier.await(LONG) + other.get());
    return () -> {};
  }

  /** The lease is left to expire. */
  private AutoCloseable lease(String name) throws InterruptedException {
    leases.grant(Duration.ofSeconds(8)).put(name, Bytes.EMPTY);
    return () -> {};
  }

  private AutoCloseable partition(String name) throws Exception {
    var owned = new CompletableFuture<String>();
    var worker =
        partitions
            .of("set", List.of(name))
            .run((partition, hold) -> {
              owned.complete(partition);
              new CountDownLatch(1).await();
            });
    assertEquals(name, Eventually.within(LONG, owned));
    return worker;
  }

  private static AutoCloseable job(Jobs owner, String name) throws Exception {
    var ran = new CompletableFuture<Boolean>();
    owner.add(Job.every(name, Duration.ofSeconds(1), run -> ran.complete(true)));
    assertTrue(Eventually.within(LONG, ran));
    return () -> {
      owner.remove(name);
      owner.forget(name);
    };
  }

  /** One key, because a deleted setting stays in the bucket's history. */
  private AutoCloseable setting(String name) throws Exception {
    var subscription = view.onChange(name, change -> {});
    ConfigWriter.on(settings).edit().put("name", name).commit();
    return subscription;
  }

  private AutoCloseable cachedRead(String name) throws InterruptedException {
    var watch = data.watch(WatchOptions.key(name), entry -> {});
    long revision = data.put(name, name);
    assertEquals(revision, cache.get(name, revision).orElseThrow().revision());
    return watch;
  }

  @Override
  public void close() {
    for (AutoCloseable client : opened) {
      try {
        client.close();
      } catch (Exception e) {
        throw new AssertionError("cannot close " + client, e);
      }
    }
  }
}
