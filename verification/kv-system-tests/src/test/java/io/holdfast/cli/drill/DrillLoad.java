package io.holdfast.cli.drill;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.locks.Locks;
import io.holdfast.locks.MutexHandle;
import io.holdfast.net.remote.RemoteOptions;
import io.holdfast.net.remote.RemoteStore;
import io.holdfast.testkit.Eventually;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * A writer and two contenders for one lock. They keep connecting to random nodes, so that they
 * would also use a second cluster.
 */
final class DrillLoad implements AutoCloseable {
  static final Duration TTL = Duration.ofSeconds(3);
  private static final Duration LONG = Duration.ofSeconds(60);
  private static final BucketConfig BUCKET = BucketConfig.of("orders");

  private final List<DrillNode> nodes;
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final List<Future<?>> clients = new ArrayList<>();
  private final AtomicInteger grants = new AtomicInteger();
  private final AtomicInteger writes = new AtomicInteger();
  private volatile Set<String> acknowledged = ConcurrentHashMap.newKeySet();
  private Set<String> verified = Set.of();
  private @Nullable MutexHandle latest;

  private interface Session {
    void run(KeyValueStore store) throws InterruptedException;
  }

  DrillLoad(List<DrillNode> nodes) {
    this.nodes = nodes;
    for (Session session : List.<Session>of(this::write, this::hold, this::hold)) {
      clients.add(
          threads.submit(() -> {
            repeat(session);
            return null;
          }));
    }
  }

  private void repeat(Session session) throws InterruptedException {
    while (!threads.isShutdown()) {
      try (var store = connect()) {
        session.run(store);
      } catch (HoldfastException unavailable) {
        Thread.sleep(100);
      }
    }
  }

  private KeyValueStore connect() throws InterruptedException {
    List<DrillNode> now = List.copyOf(nodes);
    return RemoteStore.connect(
        RemoteOptions.to(now.get(ThreadLocalRandom.current().nextInt(now.size())).url()).build());
  }

  private void write(KeyValueStore store) throws InterruptedException {
    Bucket bucket = store.openOrCreateBucket(BUCKET);
    for (int i = 0; i < 20; i++) {
      Set<String> ofThisStore = acknowledged;
      String key = UUID.randomUUID().toString();
      bucket.put(key, "");
      ofThisStore.add(key);
      writes.incrementAndGet();
      Thread.sleep(50);
    }
  }

  private void hold(KeyValueStore store) throws InterruptedException {
    try (var locks = Locks.on(store, options -> options.leaseTtl(TTL));
        var hold = locks.mutex("payroll").acquire(TTL)) {
      granted(hold);
      Thread.sleep(1_000);
    }
  }

  private synchronized void granted(MutexHandle hold) {
    if (!hold.held()) {
      return;
    }
    if (latest != null) {
      assertFalse(latest.held(), "two holders: " + latest.token() + " and " + hold.token());
      assertTrue(hold.token().isAfter(latest.token()), hold.token() + " after " + latest.token());
    }
    latest = hold;
    grants.incrementAndGet();
  }

  /** Accepts the loss of the writes since the last {@link #verify}. Call while no node runs. */
  void rollBack() {
    Set<String> kept = ConcurrentHashMap.newKeySet();
    kept.addAll(verified);
    acknowledged = kept;
  }

  /** Checks that the clients make progress, and that no acknowledged write is missing. */
  void verify() throws Exception {
    verified = Set.copyOf(acknowledged);
    int grantsBefore = grants.get();
    int writesBefore = writes.get();
    Eventually.until(
        LONG,
        "a grant and a write",
        () -> {
          for (Future<?> client : clients) {
            if (client.isDone()) {
              client.get();
            }
          }
          return grants.get() > grantsBefore && writes.get() > writesBefore;
        });
    var missing = new HashSet<>(verified);
    try (var store = connect()) {
      Eventually.once(LONG, HoldfastException.class, () -> store.bucket(BUCKET.name()).keys())
          .items()
          .forEach(missing::remove);
    }
    assertEquals(Set.of(), missing, "lost writes");
  }

  @Override
  public String toString() {
    return grants + " grants, " + writes + " writes";
  }

  @Override
  public void close() {
    threads.shutdownNow();
  }
}
