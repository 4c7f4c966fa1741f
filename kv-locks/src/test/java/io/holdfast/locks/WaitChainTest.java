package io.holdfast.locks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.internal.engine.store.MemoryStore;
import io.holdfast.kv.time.ThreadScheduler;
import io.holdfast.locks.internal.inspect.ChainReader;
import io.holdfast.testkit.Eventually;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests wait chains across two processes. */
@Timeout(30)
class WaitChainTest {
  private static final Duration LONG = Duration.ofSeconds(25);

  private final ThreadScheduler scheduler = ThreadScheduler.create("wait-chain");
  private final KeyValueStore store = MemoryStore.open(scheduler);
  // The tests end with locks held, for which closing waits.
  private final LocksOptions options =
      LocksOptions.on(scheduler).closeTimeout(Duration.ofMillis(200));
  private final Locks one = Locks.on(store, options.owner("one"));
  private final Locks two = Locks.on(store, options.owner("two"));
  private final ExecutorService first = Executors.newSingleThreadExecutor();
  private final ExecutorService second = Executors.newSingleThreadExecutor();
  private final ExecutorService others = Executors.newFixedThreadPool(2);
  private final List<Future<?>> queued = new ArrayList<>();

  @AfterEach
  void stop() {
    first.shutdownNow();
    second.shutdownNow();
    others.shutdownNow();
    one.close();
    two.close();
    scheduler.close();
  }

  private static <T> T on(ExecutorService thread, Callable<T> work) throws Exception {
    return thread.submit(work).get();
  }

  /** Makes {@code thread} wait, and returns once it is queued. */
  private Future<MutexHandle> queue(ExecutorService thread, Locks locks, String name)
      throws Exception {
    int before = locks.status(name).waiters().size();
    Future<MutexHandle> waiting = thread.submit(() -> locks.mutex(name).acquire(LONG));
    Eventually.until(LONG, "a waiter", () -> locks.status(name).waiters().size() > before);
    return waiting;
  }

  private static List<String> names(WaitChain chain) {
    return chain.links().stream().map(LockStatus::name).toList();
  }

  @Test
  void shouldNotReadTheMutexesThatNobodyWaitsFor() throws Exception {
    for (int i = 0; i < 50; i++) {
      assertTrue(one.mutex("other-" + i).acquire(LONG).held());
    }
    assertTrue(on(first, () -> one.mutex("a").acquire(LONG)).held());
    assertTrue(on(second, () -> two.mutex("b").acquire(LONG)).held());
    var reader = new ChainReader(store.bucket("locks"), "a");
    assertEquals(1, Waiting.on(reader.read()).items().size());

    queued.add(queue(first, one, "b"));

    assertEquals(3, Waiting.on(reader.read()).items().size(), "two holders and a ticket");
    assertEquals(List.of("a", "b"), names(one.waitChain("a")));
  }

  @Test
  void shouldDetectADeadlockThatInvolvesAReadWriteLock() throws Exception {
    assertTrue(on(first, () -> one.mutex("orders").acquire(LONG)).held());
    assertTrue(on(second, () -> two.readWriteLock("stock").readLock().acquire(LONG)).held());
    queued.add(queue(second, two, "orders"));
    queued.add(first.submit(() -> one.readWriteLock("stock").writeLock().acquire(LONG)));

    Eventually.until(LONG, "a deadlock", () -> one.waitChain("orders").deadlock().isPresent());

    WaitChain chain = one.waitChain("orders");
    assertEquals(List.of("orders", "stock"), names(chain));
    assertEquals("two", chain.links().get(1).holder().orElseThrow().owner());
  }

  @Test
  @Tag("extended")
  void shouldDetectADeadlockBetweenTwoHolders() throws Exception {
    // Reported for another library: deadlocks cannot be diagnosed.
    // https://github.com/redisson/redisson/issues/4460
    MutexHandle orders = on(first, () -> one.mutex("orders").acquire(LONG));
    var _ = on(second, () -> two.mutex("stock").tryAcquire().orElseThrow());
    queued.add(queue(second, two, "orders"));

    assertEquals(Optional.empty(), one.waitChain("stock").deadlock());
    assertEquals(List.of("stock", "orders"), names(one.waitChain("stock")));

    Future<MutexHandle> third = queue(first, one, "stock");

    assertEquals(Optional.of("orders"), one.waitChain("orders").deadlock());
    assertEquals(List.of("orders", "stock"), names(two.waitChain("orders")));

    assertTrue(two.evict("orders", two.status("orders").holder().orElseThrow()));
    orders.lost().toCompletableFuture().get();
    assertEquals(Optional.empty(), two.waitChain("stock").deadlock());
    third.cancel(true);
  }

  @Test
  void shouldReportADeadlockFurtherDownTheChain() throws Exception {
    var own = on(first, () -> one.mutex("a").acquire(LONG));
    var other = on(second, () -> two.mutex("b").acquire(LONG));
    queued.add(queue(second, two, "b"));
    queued.add(queue(first, one, "b"));

    WaitChain chain = one.waitChain("a");

    assertEquals(List.of("a", "b"), names(chain));
    assertEquals(Optional.of("b"), chain.deadlock());
    assertTrue(own.held() && other.held());
  }

  /** Each process has a lock and waits for the other's, but not on the same thread. */
  @Test
  void shouldNotReportADeadlockBetweenDifferentThreadsOfAProcess() throws Exception {
    var own = on(first, () -> one.mutex("a").acquire(LONG));
    var other = on(second, () -> two.mutex("b").acquire(LONG));
    queued.add(queue(others, one, "b"));
    queued.add(queue(others, two, "a"));

    assertEquals(List.of("a"), names(one.waitChain("a")));
    assertEquals(List.of("b"), names(one.waitChain("b")));
    assertEquals(Optional.empty(), one.waitChain("b").deadlock());
    assertTrue(own.held() && other.held());
  }

  @Test
  void shouldDescribeTheWaitChainOfAFreeLock() throws Exception {
    WaitChain chain = one.waitChain("nobody's");

    assertEquals(List.of("nobody's"), names(chain));
    assertEquals(Optional.empty(), chain.links().get(0).holder());
    assertEquals(Optional.empty(), chain.deadlock());
    assertThrows(InvalidArgumentException.class, () -> one.waitChain(""));
  }
}
