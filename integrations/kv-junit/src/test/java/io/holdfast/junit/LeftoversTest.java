package io.holdfast.junit;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.election.Elections;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.WatchOptions;
import io.holdfast.locks.Locks;
import io.holdfast.locks.LocksOptions;
import io.nats.client.Nats;
import io.nats.client.Options;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests that the extension reports the resources that a test leaks. */
@Timeout(value = 180, unit = TimeUnit.SECONDS)
@Tag("extended")
class LeftoversTest {
  private static final Duration LONG = Duration.ofSeconds(60);

  private static void shouldFail(Class<?> tests, String expected) {
    String failure = Ran.of(tests).failure();

    assertTrue(failure.contains(expected), failure);
  }

  @HoldfastTest
  static class HeldInOtherBuckets {
    @Test
    void leaves(KeyValueStore store, HoldfastTime time) throws Exception {
      var options = LocksOptions.on(time);
      Locks.on(store, options.bucket("orders")).mutex("invoice/4.2").acquire(LONG);
      Elections.on(store, options).election("collector").campaign(Bytes.utf8("here"), LONG);
    }
  }

  @Test
  void shouldFailATestThatLeavesALockOrLeadershipInAnyBucket() {
    shouldFail(HeldInOtherBuckets.class, "collector in elections, invoice/4.2 in orders (");
  }

  @HoldfastTest
  static class NotALock {
    @Test
    void leaves(KeyValueStore store) throws Exception {
      store.createBucket(BucketConfig.of("settings")).put("lock.door", "green");
    }
  }

  @Test
  void shouldIgnoreKeysThatAreNotLocks() {
    Ran.of(NotALock.class).shouldHavePassed(1);
  }

  @HoldfastTest
  static class HeldOnACluster {
    @Test
    void leaves(HoldfastCluster cluster) throws Exception {
      Locks.on(cluster.store()).mutex("invoice/42").acquire(LONG);
    }
  }

  @Test
  void shouldFailATestThatLeavesALockOnACluster() {
    shouldFail(HeldOnACluster.class, "still held: invoice/42 (");
  }

  @HoldfastTest
  static class OpenWatch {
    @Test
    void leaves(KeyValueStore store) throws Exception {
      var settings = store.createBucket(BucketConfig.of("settings"));
      settings.watch(WatchOptions.all(), entry -> {}).close();
      settings.watch(WatchOptions.all(), entry -> {});
    }
  }

  @HoldfastTest(mayKeepWatches = true)
  static class KeptWatch extends OpenWatch {}

  @Test
  void shouldFailATestThatLeavesAWatchOpen() {
    shouldFail(OpenWatch.class, "watches are still open: 1 (");
    Ran.of(KeptWatch.class).shouldHavePassed(1);
  }

  @HoldfastTest
  static class WaitingLocks {
    @Test
    void leaves(Locks locks, HoldfastProcess other) throws Exception {
      var held = locks.mutex("a").acquire(LONG);
      var next = other.locks().mutex("a").acquireAsync(LONG);
      held.close();
      next.toCompletableFuture().get(60, TimeUnit.SECONDS).close();
    }
  }

  @Test
  void shouldCloseInjectedResourcesAfterTheTest() {
    Ran.of(WaitingLocks.class).shouldHavePassed(1);
  }

  @HoldfastTest(mayKeepThreads = false)
  static class BusyThread {
    private static final CountDownLatch OVER = new CountDownLatch(1);

    @Test
    void leaves() {
      var thread = new Thread(BusyThread::work, "uploads");
      thread.setDaemon(true);
      thread.start();
    }

    private static void work() {
      try {
        OVER.await();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
  }

  @Test
  void shouldFailATestThatLeavesAThreadWhenThreadsAreChecked() {
    try {
      shouldFail(BusyThread.class, "these threads are still running: uploads (");
    } finally {
      BusyThread.OVER.countDown();
    }
  }

  @HoldfastTest(mayKeepThreads = false)
  static class EndedThreads {
    @Test
    void leavesNone(HoldfastServer server, KeyValueStore store, Locks given) throws Exception {
      given.mutex("a").acquire(LONG).close();
      try (var own = Locks.on(store)) {
        own.mutex("a").acquire(LONG).close();
      }
      Nats.connect(
              Options.builder()
                  .server(server.url())
                  .connectionTimeout(Duration.ofSeconds(20))
                  .build())
          .close();
    }
  }

  @Test
  void shouldNotReportTerminatingThreadsAsLeaked() {
    Ran.of(EndedThreads.class).shouldHavePassed(1);
  }
}
