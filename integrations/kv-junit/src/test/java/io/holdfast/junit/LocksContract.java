package io.holdfast.junit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.FencingToken;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.time.ThreadScheduler;
import io.holdfast.locks.HoldState;
import io.holdfast.locks.LockStatus;
import io.holdfast.locks.LockTimeoutException;
import io.holdfast.locks.Locks;
import io.holdfast.locks.LocksOptions;
import io.holdfast.locks.LossReason;
import io.holdfast.locks.MutexHandle;
import io.holdfast.locks.ReleaseOutcome;
import io.holdfast.testkit.Eventually;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.api.Timeout;

/**
 * Tests locks in real time, on the store that a subclass provides. Tests that need lease-owned keys
 * or transactions are skipped if the store lacks them.
 */
@Tag("G27")
@Tag("G28")
@Tag("G30")
@Timeout(value = 60, unit = TimeUnit.SECONDS)
@TestInstance(Lifecycle.PER_CLASS)
abstract class LocksContract {
  private static final Duration LONG = Duration.ofSeconds(30);

  /** Short enough to wait for an expiry, and long enough for a busy machine. */
  private static final Duration TTL = Duration.ofSeconds(2);

  private final List<Locks> open = new ArrayList<>();

  /** Each test has locks with names of its own. */
  private String name;

  private Locks alice;
  private Locks bob;
  private Locks carol;

  /** The store of all tests of the class, which closes it after them. */
  abstract KeyValueStore store();

  @BeforeEach
  void begin(TestInfo test) {
    name = test.getTestMethod().orElseThrow().getName();
    alice = client("alice");
    bob = client("bob");
    carol = client("carol");
  }

  private Locks client(String owner) {
    var locks = Locks.on(store(), options -> options.owner(owner));
    open.add(locks);
    return locks;
  }

  @AfterEach
  void end() {
    open.forEach(Locks::close);
    open.clear();
  }

  /** Whether the store has keys that a lease owns, and writes of several keys. */
  private boolean ownsKeys() {
    var has = store().capabilities();
    return has.ownedKeys() && has.transactions();
  }

  private void needsOwnedKeys() {
    assumeTrue(ownsKeys(), "there are only mutexes here, and their order is not certain");
  }

  private CompletableFuture<MutexHandle> queue(Locks locks, int place) throws Exception {
    var asked = locks.mutex(name).acquireAsync(LONG);
    awaitWaiters(place);
    return asked;
  }

  private void awaitWaiters(int number) throws Exception {
    Eventually.until(
        LONG, number + " waiters", () -> carol.status(name).waiters().size() == number);
  }

  @Test
  void shouldAdmitOneHolderAtATimeWithIncreasingTokens() {
    var inside = new AtomicInteger();
    var tokens = Collections.synchronizedList(new ArrayList<FencingToken>());
    var all = new ArrayList<CompletableFuture<?>>();
    var firstFailure = new CompletableFuture<Void>();
    for (int i = 0; i < 10; i++) {
      for (Locks locks : List.of(alice, bob, carol)) {
        var visit =
            locks
                .mutex(name)
                .acquireAsync(LONG)
                .thenCompose(held -> {
                  assertEquals(1, inside.incrementAndGet(), "how many are inside");
                  tokens.add(held.token());
                  return locks.statusAsync(name).thenCompose(seen -> leave(held, seen, inside));
                });
        all.add(visit);
        var _ =
            visit.exceptionally(error -> {
              firstFailure.completeExceptionally(error);
              return null;
            });
      }
    }

    // A visit that fails keeps the lock, so the timeouts of the others would hide its error.
    var finished = CompletableFuture.allOf(all.toArray(CompletableFuture<?>[]::new));
    Eventually.within(LONG, CompletableFuture.anyOf(firstFailure, finished));

    assertEquals(30, tokens.size());
    assertEquals(tokens.stream().sorted().distinct().toList(), tokens);
  }

  private static CompletableFuture<ReleaseOutcome> leave(
      MutexHandle held, LockStatus seen, AtomicInteger inside) {
    assertEquals(held.token(), seen.holder().orElseThrow().token(), "the store names another one");
    inside.decrementAndGet();
    return held.releaseAsync();
  }

  @Test
  void shouldHandOverInTheOrderOfTheRequests() throws Exception {
    needsOwnedKeys();
    var first = alice.mutex(name).acquire(LONG);
    var second = queue(bob, 1);
    var third = queue(carol, 2);
    var fourth = queue(alice, 3);

    assertEquals(ReleaseOutcome.HANDED_OVER, first.release());
    assertEquals(ReleaseOutcome.HANDED_OVER, Eventually.within(LONG, second).release());
    assertFalse(fourth.isDone());
    assertEquals(ReleaseOutcome.HANDED_OVER, Eventually.within(LONG, third).release());
    assertEquals(ReleaseOutcome.RELEASED, Eventually.within(LONG, fourth).release());
  }

  @Test
  void shouldSucceedInTryAcquireOnlyIfTheLockIsFree() throws Exception {
    var held = alice.mutex(name).tryAcquire().orElseThrow();

    assertEquals(Optional.empty(), bob.mutex(name).tryAcquire());
    assertEquals(Optional.empty(), bob.mutex(name).tryAcquire(Duration.ofMillis(100)));

    assertEquals(ReleaseOutcome.RELEASED, held.release());
    assertTrue(bob.mutex(name).tryAcquire().isPresent());
  }

  @Test
  void shouldTimeOutAndLeaveTheQueue() throws Exception {
    var held = alice.mutex(name).acquire(LONG);

    assertThrows(LockTimeoutException.class, () -> bob.mutex(name).acquire(Duration.ofMillis(100)));

    awaitWaiters(0);
    assertEquals(ReleaseOutcome.RELEASED, held.release());
    assertEquals(ReleaseOutcome.RELEASED, held.release(), "the first outcome again");
  }

  @Test
  void shouldHandOverALockWhenItsHoldersClientCloses() throws Exception {
    var held = alice.mutex(name).acquire(LONG);
    var waiting = queue(bob, 1);

    alice.close();

    assertTrue(Eventually.within(LONG, waiting).token().isAfter(held.token()));
    assertEquals(new HoldState.Lost(new LossReason.Closed()), held.state());
    assertEquals(ReleaseOutcome.LOST, held.release());
  }

  /** Its threads end, so it neither renews nor releases anything. */
  @Test
  void shouldHandOverTheLockOfADeadClient() throws Exception {
    // On plain NATS, the first client sets the bucket's TTL, which must suit the other tests too.
    bob.mutex(name).acquire(LONG).close();
    var threads = ThreadScheduler.create("dead");
    var dead = Locks.on(store(), LocksOptions.on(threads).leaseTtl(TTL));
    var held = dead.mutex(name).acquire(LONG);

    threads.close();

    assertTrue(bob.mutex(name).acquire(LONG).token().isAfter(held.token()));
    assertFalse(held.held(), "its own clock told it before");
  }

  @Test
  @SuppressWarnings("LockNotBeforeTry") // the unlock is under test
  void shouldBeReentrantForTheOwningThread() throws Exception {
    var lock = alice.mutex(name).asLock();
    lock.lock();
    assertTrue(lock.tryLock());

    lock.unlock();
    assertEquals(Optional.empty(), bob.mutex(name).tryAcquire());
    lock.unlock();

    assertTrue(bob.mutex(name).tryAcquire().isPresent());
  }

  @Test
  void shouldEndAHoldAtItsMaximumHoldTime() throws Exception {
    var longest = Duration.ofMillis(50);
    var held = alice.mutex(name).atMost(longest).acquire(LONG);

    assertEquals(new LossReason.TimeUp(longest), Eventually.within(LONG, held.lost()));

    assertTrue(bob.mutex(name).acquire(LONG).token().isAfter(held.token()));
  }

  @Test
  void shouldNotifyAnEvictedHolder() throws Exception {
    var held = alice.mutex(name).acquire(LONG);
    var holder = bob.status(name).holder().orElseThrow();

    assertTrue(bob.evict(name, holder));

    assertInstanceOf(LossReason.Forced.class, Eventually.within(LONG, held.lost()));
    assertEquals(ReleaseOutcome.LOST, held.release());
    assertFalse(bob.evict(name, holder), "it does not hold it any more");
    assertTrue(bob.mutex(name).tryAcquire().isPresent());
  }

  @Test
  void shouldReportTheHolderAndTheWaiters() throws Exception {
    var held = alice.mutex(name).withValue(Bytes.utf8("old")).acquire(LONG);
    var _ = queue(bob, 1);
    held.updateValue(Bytes.utf8("new"));

    var status = carol.status(name);

    var holder = status.holder().orElseThrow();
    assertEquals("alice", holder.owner());
    assertEquals(held.token(), holder.token());
    assertEquals(Bytes.utf8("new"), holder.value());
    assertEquals(List.of("bob"), status.waiters().stream().map(LockStatus.Waiter::owner).toList());
  }

  @Test
  void shouldReportTheWaitChainOfALock() throws Exception {
    bob.mutex(name + "2").acquire(LONG);
    var worker = Executors.newSingleThreadExecutor();
    try {
      var _ =
          worker.submit(() -> {
            alice.mutex(name).acquire(LONG);
            return alice.mutex(name + "2").acquire(LONG);
          });

      Eventually.until(LONG, "a holder who waits", () -> carol.waitChain(name).links().size() == 2);

      var why = carol.waitChain(name);
      assertEquals(
          List.of("alice", "bob"),
          why.links().stream().map(link -> link.holder().orElseThrow().owner()).toList());
      assertEquals(Optional.empty(), why.deadlock());
    } finally {
      worker.shutdownNow();
    }
  }

  @Test
  void shouldAcquireAllLocksOfAMultiLockOrNone() throws Exception {
    needsOwnedKeys();
    var both = alice.multiLock(name, name + "2");
    var inTheWay = bob.mutex(name + "2").acquire(LONG);
    assertEquals(Optional.empty(), both.tryAcquire());
    bob.mutex(name).tryAcquire().orElseThrow().close();
    var waiting = both.acquireAsync(LONG);

    inTheWay.close();

    assertEquals(Set.of(name, name + "2"), Eventually.within(LONG, waiting).tokens().keySet());
    assertEquals(Optional.empty(), bob.mutex(name).tryAcquire());
  }

  @Test
  void shouldAdmitConcurrentReadersOrASingleWriter() throws Exception {
    needsOwnedKeys();
    var first = alice.readWriteLock(name).readLock().acquire(LONG);
    var second = bob.readWriteLock(name).readLock().tryAcquire().orElseThrow();
    var writeLock = carol.readWriteLock(name).writeLock();
    var writing = writeLock.acquireAsync(LONG);
    Eventually.until(LONG, "a writer", () -> writeLock.status().waiters().size() == 1);
    assertEquals(Optional.empty(), bob.readWriteLock(name).readLock().tryAcquire(), "passes it");

    first.close();
    assertFalse(writing.isDone());
    second.close();

    assertTrue(Eventually.within(LONG, writing).token().isAfter(second.token()));
    assertEquals(Optional.empty(), bob.readWriteLock(name).readLock().tryAcquire());
  }

  @Test
  void shouldAdmitAsManyHoldersAsPermits() throws Exception {
    needsOwnedKeys();
    var first = alice.semaphore(name, 2).acquire(LONG);
    assertTrue(bob.semaphore(name, 2).tryAcquire().isPresent());
    assertEquals(Optional.empty(), carol.semaphore(name, 2).tryAcquire());
    var waiting = carol.semaphore(name, 2).acquireAsync(LONG);

    first.close();

    assertTrue(Eventually.within(LONG, waiting).held());
    assertEquals(2, bob.semaphore(name, 2).status().holders().size());
  }

  @Test
  void shouldOpenALatchAfterEnoughDistinctNamedCountDowns() throws Exception {
    needsOwnedKeys();
    var waiting = carol.latch(name, 2).awaitAsync(LONG);
    alice.latch(name, 2).countDown("one");
    bob.latch(name, 2).countDown("one");
    assertEquals(1, bob.latch(name, 2).count());

    bob.latch(name, 2).countDown("two");

    assertTrue(Eventually.within(LONG, waiting));
  }

  @Test
  void shouldReleaseAllPartiesOfABarrierTogether() {
    needsOwnedKeys();
    for (int round = 0; round < 3; round++) {
      var waiting =
          Stream.of(alice, bob, carol)
              .map(locks -> locks.cyclicBarrier(name, 3).awaitAsync(LONG))
              .toList();

      var places = waiting.stream().map(each -> Eventually.within(LONG, each));

      assertEquals(Set.of(0, 1, 2), places.collect(Collectors.toSet()));
    }
  }

  @Test
  @Tag("extended")
  @Timeout(value = 6, unit = TimeUnit.MINUTES) // Hand-offs on plain NATS are slow.
  void shouldServeAThousandWaitersWithoutLosingAnUnrelatedLock() throws Exception {
    var unrelated = bob.mutex(name + "-unrelated").acquire(LONG);
    var first = alice.mutex(name).acquire(LONG);
    var turns =
        Stream.generate(() ->
                bob.mutex(name)
                    .acquireAsync(Duration.ofMinutes(5))
                    .thenCompose(MutexHandle::releaseAsync))
            .limit(1_000)
            .toList();
    awaitWaiters(ownsKeys() ? 1_000 : 8);

    first.release();

    assertFalse(turns.stream().map(CompletableFuture::join).anyMatch(ReleaseOutcome.LOST::equals));
    assertTrue(unrelated.held());
  }
}
