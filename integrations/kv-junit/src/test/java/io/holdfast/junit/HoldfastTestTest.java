package io.holdfast.junit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.locks.Locks;
import io.holdfast.locks.LocksOptions;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;

/** Tests which parameters the extension injects, and which of them are shared. */
class HoldfastTestTest {
  private static final Duration LONG = Duration.ofSeconds(20);

  /** Fails if the store has been used before. */
  private static void useFirst(KeyValueStore store) throws InterruptedException {
    assertEquals(0, store.buckets().size(), "buckets of another test");
    store.createBucket(BucketConfig.of("settings")).create("colour", Bytes.utf8("green"));
  }

  @HoldfastTest
  static class Fresh {
    private final KeyValueStore own;

    Fresh(KeyValueStore own) {
      this.own = own;
    }

    @BeforeEach
    void prepare(KeyValueStore store) throws Exception {
      useFirst(store);
    }

    @RepeatedTest(20)
    void shouldReceiveItsOwnStore(KeyValueStore store, Locks locks) throws Exception {
      assertSame(own, store);
      assertEquals("green", store.bucket("settings").get("colour").orElseThrow().value().utf8());
      try (var held = locks.mutex("door").tryAcquire().orElseThrow()) {
        assertTrue(held.held());
        assertEquals(2, store.buckets().size(), "the locks are in the same store");
      }
    }

    @Nested
    class Inside {
      @Test
      void shouldReceiveItsOwnStore(KeyValueStore store) throws Exception {
        assertSame(own, store);
        assertEquals(1, store.buckets().size());
      }
    }
  }

  @Test
  void shouldInjectAFreshStoreIntoEachTest() {
    Ran.of(Fresh.class).shouldHavePassed(21);
  }

  @Test
  void shouldIsolateTheStoresOfParallelTests() {
    Ran.sideBySide(Fresh.class).shouldHavePassed(21);
  }

  @HoldfastTest
  static class Shared {
    @BeforeAll
    static void prepare(KeyValueStore store) throws Exception {
      useFirst(store);
    }

    @RepeatedTest(2)
    void shouldSeeDataWrittenBeforeAllTests(KeyValueStore store) throws Exception {
      assertEquals(1, store.bucket("settings").keys().items().size());
    }

    @Nested
    class Inside {
      @Test
      void shouldSeeTheSharedDataInANestedTest(KeyValueStore store) throws Exception {
        assertEquals(1, store.bucket("settings").keys().items().size());
      }
    }
  }

  @Test
  void shouldShareAStoreInjectedIntoBeforeAll() {
    Ran.of(Shared.class).shouldHavePassed(3);
  }

  @HoldfastTest
  @TestInstance(Lifecycle.PER_CLASS)
  static class OneInstance {
    private final KeyValueStore shared;

    OneInstance(KeyValueStore shared) throws Exception {
      this.shared = shared;
      useFirst(shared);
    }

    @RepeatedTest(2)
    void shouldReceiveTheSameStoreAsTheConstructor(KeyValueStore store) {
      assertSame(shared, store);
    }
  }

  @HoldfastTest
  @TestInstance(Lifecycle.PER_CLASS)
  static class OneInstanceWithNothingShared {
    @RepeatedTest(2)
    void shouldReceiveItsOwnStore(KeyValueStore store) throws Exception {
      useFirst(store);
    }
  }

  @Test
  void shouldShareAConstructorInjectedStoreWithinOneTestInstance() {
    Ran.of(OneInstance.class).shouldHavePassed(2);
    Ran.of(OneInstanceWithNothingShared.class).shouldHavePassed(2);
  }

  @HoldfastTest
  static class TwoStores {
    @Test
    void shouldFailBecauseTheLocksStoreIsAmbiguous(Locks locks, HoldfastCluster cluster) {}
  }

  @Test
  void shouldRejectInjectedLocksThatDoNotUseTheClustersStore() {
    String failure = Ran.of(TwoStores.class).failure();

    assertTrue(failure.contains("use the cluster's store()"), failure);
  }

  @HoldfastTest
  static class HeldLocks {
    @Test
    void leaves(Locks locks) throws Exception {
      locks.mutex("invoice/4.2").acquire(LONG);
      locks.readWriteLock("report").readLock().acquire(LONG);
      locks.semaphore("uploads", 2).acquire(LONG);
    }
  }

  @Test
  void shouldFailATestThatStillHoldsLocks() {
    String failure = Ran.of(HeldLocks.class).failure();

    assertTrue(failure.contains("still held: invoice/4.2, report, uploads "), failure);
  }

  @HoldfastTest
  static class RestingLock {
    @Test
    void leaves(Locks locks) throws Exception {
      locks.mutex("a").atLeast(LONG).acquire(LONG).close();
    }
  }

  @Test
  void shouldPassATestWhoseReleasedLockIsInItsMinimumHoldTime() {
    Ran.of(RestingLock.class).shouldHavePassed(1);
  }

  @HoldfastTest
  static class ClosedDuringTask {
    @Test
    void leaves(KeyValueStore store) throws InterruptedException {
      int tasks = 1_100; // More than ExpiringHolds can remember one by one.
      var started = new CountDownLatch(tasks);
      try (var locks = Locks.on(store)) {
        for (int i = 0; i < tasks; i++) {
          var _ =
              locks
                  .mutex("a" + i)
                  .whileHeldAsync(
                      LONG,
                      held -> {
                        started.countDown();
                        return new CompletableFuture<>();
                      });
        }
        started.await();
      }
    }
  }

  @Test
  void shouldPassATestThatClosesItsClientDuringATask() {
    Ran.of(ClosedDuringTask.class).shouldHavePassed(1);
  }

  @HoldfastTest(mayKeepWatches = true)
  static class CancelledAtMaximumTime {
    @Test
    void leaves(KeyValueStore store, HoldfastTime time) {
      Locks.on(store, LocksOptions.on(time).leaseTtl(Duration.ofMinutes(5)))
          .mutex("a")
          .atMost(Duration.ofMillis(100))
          .whileHeldAsync(LONG, held -> new CompletableFuture<>())
          .exceptionally(lost -> null)
          .join();
    }
  }

  @Test
  void shouldPassATestWhoseCancelledStageIsInItsMargin() {
    Ran.of(CancelledAtMaximumTime.class).shouldHavePassed(1);
  }

  @HoldfastTest
  static class SharedLock {
    @BeforeAll
    static void begin(Locks locks) throws Exception {
      locks.mutex("a").acquire(LONG);
    }

    @RepeatedTest(2)
    void shouldSeeTheSharedLockAsHeld(Locks locks) throws Exception {
      assertTrue(locks.mutex("a").tryAcquire().isEmpty());
    }
  }

  @Test
  void shouldPassATestThatHoldsALockSharedByItsClass() {
    Ran.of(SharedLock.class).shouldHavePassed(2);
  }

  @HoldfastTest(mayKeepLocks = true)
  static class KeptLock {
    @Nested
    class Inside {
      @Test
      void leaves(Locks locks) throws Exception {
        locks.mutex("a").acquire(LONG);
      }
    }
  }

  @Test
  void shouldPassATestThatIsAllowedToKeepLocks() {
    Ran.of(KeptLock.class).shouldHavePassed(1);
  }

  @HoldfastTest
  static class Failed {
    @Test
    void leaves(Locks locks) throws Exception {
      locks.mutex("a").acquire(LONG);
      fail("for another reason");
    }
  }

  @Test
  void shouldReportOnlyTheOriginalFailureOfAFailedTest() {
    assertEquals("for another reason", Ran.of(Failed.class).failure());
  }
}
