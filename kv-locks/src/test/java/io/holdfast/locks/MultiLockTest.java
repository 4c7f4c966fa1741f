package io.holdfast.locks;

import static io.holdfast.locks.LockWorld.LONG;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.store.InMemoryStore;
import io.holdfast.locks.internal.protocol.HostLabel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class MultiLockTest {
  private final LockWorld world = new LockWorld(4);
  private final LockWorld.Peer alice = world.peer("alice");
  private final LockWorld.Peer bob = world.peer("bob");

  private CompletableFuture<MultiHold> ask(LockWorld.Peer peer, String... names) {
    return peer.locks.multiLock(names).acquireAsync(LONG);
  }

  @Test
  void shouldAcquireFreeLocksWithOneWrite() {
    alice.acquire("other");
    alice.link.writes().clear();

    var held = world.get(ask(alice, "b", "a", "c"));

    assertEquals(List.of("commitAsync"), alice.link.writes());
    assertTrue(held.held());
    assertEquals(List.of("a", "b", "c"), List.copyOf(held.tokens().keySet()));
    for (var name : List.of("a", "b", "c")) {
      var holder = world.get(bob.locks.statusAsync(name)).holder().orElseThrow();
      assertEquals(holder.token(), held.token(name));
    }
  }

  @Test
  void shouldIgnoreDuplicateNames() {
    var held = world.get(ask(alice, "a", "b", "a"));

    assertEquals(2, held.tokens().size());
  }

  @Test
  void shouldAcquireNoLockWhenOneIsHeld() {
    bob.acquire("b");

    var tried = world.get(alice.locks.multiLock("a", "b").tryAcquireAsync());

    assertTrue(tried.isEmpty());
    assertTrue(world.get(bob.locks.mutex("a").tryAcquireAsync()).isPresent());
  }

  @Test
  void shouldNotDeadlockWhenNamesAreGivenInAnyOrder() {
    // Reported for another library: different lock orders deadlock.
    // https://github.com/redisson/redisson/issues/1160
    var bobs = world.get(ask(bob, "a", "b"));
    var all =
        List.of(ask(alice, "b", "a"), ask(bob, "a", "b"), ask(alice, "b", "a")).stream()
            .map(each -> each.thenCompose(MultiHold::releaseAsync))
            .toList();
    world.settle();

    world.get(bobs.releaseAsync());

    all.forEach(world::get);
  }

  @Test
  void shouldReleaseAllLocksOnTimeout() {
    bob.acquire("b");
    var waiting = alice.locks.multiLock("a", "b").acquireAsync(Duration.ofSeconds(3));

    var error = assertThrows(CompletionException.class, () -> world.get(waiting));

    var timeout = assertInstanceOf(LockTimeoutException.class, error.getCause());
    String reason = "multi-lock 'a', 'b' was not granted within 3 s: 'b' was held by bob on ";
    assertTrue(timeout.getMessage().startsWith(reason), timeout::getMessage);
    world.settle();
    assertTrue(world.get(bob.locks.mutex("a").tryAcquireAsync()).isPresent());
  }

  @Test
  void shouldReleaseAllLocksWhenCancelled() {
    var held = bob.acquire("b");
    var waiting = ask(alice, "a", "b");
    world.settle();

    waiting.cancel(false);
    world.settle();

    assertTrue(world.get(bob.locks.mutex("a").tryAcquireAsync()).isPresent());
    assertEquals(ReleaseOutcome.RELEASED, world.get(held.releaseAsync()));
  }

  @Test
  void shouldReportALossWhenAnyLockIsLost() {
    var held = world.get(ask(alice, "a", "b"));
    var told = new ArrayList<LossReason>();
    held.onLost(told::add);
    var holder = world.get(bob.locks.statusAsync("b")).holder().orElseThrow();

    assertTrue(world.get(bob.locks.evictAsync("b", holder)));
    world.get(held.lost());
    world.settle();

    assertFalse(held.held());
    assertEquals(List.of(new LossReason.Forced("bob on " + HostLabel.HERE)), told);
    assertTrue(
        world.get(bob.locks.mutex("a").tryAcquireAsync()).isEmpty(), "not before the margin");
    var next = bob.ask("a");
    world.time.advance(LockWorld.TTL.dividedBy(10));
    assertTrue(next.isDone(), "given back after the margin");
    assertEquals(ReleaseOutcome.LOST, world.get(held.releaseAsync()));
  }

  @Test
  void shouldReleaseTheRemainingLocksWhenClosedAfterALoss() {
    var held = world.get(ask(alice, "a", "b"));
    var holder = world.get(bob.locks.statusAsync("b")).holder().orElseThrow();
    world.get(bob.locks.evictAsync("b", holder));
    world.get(held.lost());

    var _ = held.releaseAsync();
    world.settle();

    assertTrue(world.get(bob.locks.mutex("a").tryAcquireAsync()).isPresent());
  }

  @Test
  void shouldRestartTheAcquireWhenAnAlreadyAcquiredLockIsLost() {
    var bobs = bob.acquire("b");
    var waiting = ask(alice, "a", "b");
    world.settle();
    var holder = world.get(bob.locks.statusAsync("a")).holder().orElseThrow();
    world.get(bob.locks.evictAsync("a", holder));
    var between = bob.acquire("a");
    world.time.advance(LockWorld.TTL);
    world.get(bobs.releaseAsync());
    world.settle();
    assertFalse(waiting.isDone());

    world.get(between.releaseAsync());

    assertTrue(world.get(waiting).held());
  }

  @Test
  void shouldFailAPendingAcquireWhenTheClientIsClosed() {
    bob.acquire("b");
    var waiting = ask(alice, "a", "b");
    world.settle();

    world.get(alice.locks.closeAsync());

    assertThrows(CompletionException.class, () -> world.get(waiting));
  }

  @Test
  void shouldReleaseAllLocksWhenInterrupted() {
    Thread.currentThread().interrupt();
    assertThrows(InterruptedException.class, () -> alice.locks.multiLock("a", "b").acquire(LONG));
    world.settle();

    assertTrue(world.get(bob.locks.multiLock("a", "b").tryAcquireAsync()).isPresent());
  }

  @Test
  void shouldRejectASelfDeadlock() throws Exception {
    try (var store = InMemoryStore.open();
        var locks = Locks.on(store)) {
      locks
          .mutex("b")
          .whileHeld(
              LONG,
              held ->
                  assertThrows(
                      SelfDeadlockException.class, () -> locks.multiLock("a", "b").acquire(LONG)));
      try (var both = locks.multiLock("a", "b").acquire(LONG)) {
        assertTrue(both.held());
      }
    }
  }

  @Test
  void shouldRejectZeroOrTooManyNames() {
    assertThrows(InvalidArgumentException.class, () -> alice.locks.multiLock());
    var tooMany = IntStream.rangeClosed(0, MultiLock.MAX_NAMES).mapToObj(i -> "l" + i);
    assertThrows(
        InvalidArgumentException.class,
        () -> alice.locks.multiLock(tooMany.toArray(String[]::new)));
  }

  @Test
  void shouldAcquireTheMaximumNumberOfLocks() {
    var most = IntStream.range(0, MultiLock.MAX_NAMES).mapToObj(i -> "l" + i);

    assertTrue(world.get(ask(alice, most.toArray(String[]::new))).held());
  }

  @ParameterizedTest
  @EnumSource
  void shouldAcquireAllLocksOnceWhenTheWriteIsIndeterminate(Link.Fault fault) {
    alice.link.plan(transaction -> transaction.operations().size() == 2, fault);

    var held = world.get(ask(alice, "a", "b"));

    assertTrue(held.held());
    assertEquals(ReleaseOutcome.RELEASED, world.get(held.releaseAsync()));
    assertTrue(world.get(bob.locks.multiLock("a", "b").tryAcquireAsync()).isPresent());
  }
}
