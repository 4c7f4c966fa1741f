package io.holdfast.cli.demo;

import io.holdfast.cli.support.ProcessWorkspace;
import io.holdfast.config.ConfigView;
import io.holdfast.election.Elections;
import io.holdfast.election.Partitions;
import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.internal.thread.DaemonThreads;
import io.holdfast.kv.time.ThreadScheduler;
import io.holdfast.locks.Hold;
import io.holdfast.locks.Leases;
import io.holdfast.locks.Locks;
import io.holdfast.locks.LocksOptions;
import io.holdfast.net.remote.RemoteOptions;
import io.holdfast.net.remote.RemoteStore;
import io.holdfast.schedule.Job;
import io.holdfast.schedule.Jobs;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Phaser;
import java.util.concurrent.ThreadLocalRandom;

/** Keeps a small, varied workload running, so that every page of the console has live data. */
final class ConsoleDemo {
  private static final Duration RUN_TIME = Duration.ofHours(1);
  private static final Duration LOCK_TIMEOUT = Duration.ofMinutes(1);
  private static final int SERVICES = 4;

  private final KeyValueStore store;
  private final ThreadScheduler scheduler;
  private final ExecutorService threads =
      Executors.newCachedThreadPool(DaemonThreads.numbered("holdfast-demo"));

  private interface Step {
    void run() throws InterruptedException;
  }

  private ConsoleDemo(KeyValueStore store, ThreadScheduler scheduler) {
    this.store = store;
    this.scheduler = scheduler;
  }

  /** Starts the servers and the workload, and returns after an hour. */
  static void run(ProcessWorkspace place, int nodes, DemoView view)
      throws IOException, InterruptedException {
    var cluster = new DemoCluster(place, nodes, true);
    try (var scheduler = ThreadScheduler.create("holdfast-demo");
        var store = RemoteStore.connect(RemoteOptions.to(cluster.url().split(",", -1)).build())) {
      var demo = new ConsoleDemo(store, scheduler);
      try {
        demo.start();
        view.line(cluster.description());
        cluster.consoles().forEach(view::line);
        view.line(
            "Open a console, and kill a node to see a failover. Runs for an hour, or until Ctrl-C.");
        Thread.sleep(RUN_TIME.toMillis());
      } finally {
        demo.threads.shutdownNow();
      }
    }
  }

  private void start() throws InterruptedException {
    startSettings();
    for (int i = 1; i <= SERVICES; i++) {
      startService("orders-" + i);
    }
    startDeadlock();
  }

  private void startService(String name) throws InterruptedException {
    Locks locks = Locks.on(store, options(name));
    repeat(() -> hold(locks.mutex("invoice-" + random(41, 43)).acquire(LOCK_TIMEOUT)));
    repeat(() -> hold(locks.semaphore("exports", 2).acquire(LOCK_TIMEOUT)));
    repeat(() -> {
      var prices = locks.readWriteLock("prices");
      hold((random(0, 5) == 0 ? prices.writeLock() : prices.readLock()).acquire(LOCK_TIMEOUT));
    });
    Elections.on(store, options(name))
        .election("mail-collector")
        .runWhileLeader(Bytes.utf8(name + ":8080"), term -> Thread.sleep(45_000));
    var _ = Leases.on(store, options(name)).group("orders").join(Bytes.utf8(name + ":8080"));
    var _ =
        Partitions.on(store, options(name))
            .of("outbox", List.of("eu", "us", "asia", "africa"))
            .repeat(Duration.ofSeconds(2), (_, _) -> false);
    var _ = ConfigView.on(store, "settings", view -> view.instance(name));
    Jobs.on(store, options(name))
        .start(
            Job.every(
                "send-reminders", Duration.ofSeconds(5), run -> Thread.sleep(random(50, 400))),
            Job.every(
                "sync-rates",
                Duration.ofSeconds(3),
                run -> {
                  if (run.number() % 4 == 0) {
                    throw new IllegalStateException("a simulated failure");
                  }
                }));
  }

  /** Two services take the same locks in opposite order, until one of them times out. */
  private void startDeadlock() {
    var bothHold = new Phaser(2);
    for (var order :
        List.of(List.of("billing", "ledger", "stock"), List.of("warehouse", "stock", "ledger"))) {
      Locks locks = Locks.on(store, options(order.get(0)));
      repeat(() ->
          locks
              .mutex(order.get(1))
              .whileHeld(
                  LOCK_TIMEOUT,
                  first -> {
                    bothHold.awaitAdvanceInterruptibly(bothHold.arrive());
                    return locks.mutex(order.get(2)).acquire(LOCK_TIMEOUT).release();
                  }));
    }
  }

  private void startSettings() throws InterruptedException {
    Bucket settings = store.createBucket(BucketConfig.builder("settings").history(10).build());
    settings.put("mail.host", "mail.example.com");
    settings.put("mail.password", "not-shown-in-the-console");
    repeat(() -> {
      settings.put("limits.parallel", Integer.toString(random(4, 33)));
      settings.put(
          "checkout.rules",
          "currency: EUR\nfree-shipping-from: " + random(20, 60) + "\nexpress: true");
      Thread.sleep(8_000);
    });
  }

  private LocksOptions options(String owner) {
    return LocksOptions.on(scheduler).owner(owner);
  }

  private static void hold(Hold hold) throws InterruptedException {
    try (hold) {
      Thread.sleep(random(500, 4_000));
    }
  }

  private static int random(int from, int below) {
    return ThreadLocalRandom.current().nextInt(from, below);
  }

  private void repeat(Step step) {
    var _ =
        threads.submit(() -> {
          while (!threads.isShutdown()) {
            try {
              step.run();
            } catch (HoldfastException timeoutOrOutage) {
              Thread.sleep(1_000);
            }
          }
          return true;
        });
  }
}
