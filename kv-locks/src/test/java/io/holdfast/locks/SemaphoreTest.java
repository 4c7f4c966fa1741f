package io.holdfast.locks;

import static io.holdfast.locks.LockWorld.LONG;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.Headers;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.WriteOptions;
import io.holdfast.locks.internal.protocol.HostLabel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("G30")
class SemaphoreTest {
  private final LockWorld world = new LockWorld(6);
  private final LockWorld.Peer alice = world.peer("alice");
  private final LockWorld.Peer bob = world.peer("bob");

  private static Semaphore two(LockWorld.Peer peer) {
    return peer.locks.semaphore("a", 2);
  }

  private Hold acquire(Semaphore semaphore) {
    return world.get(semaphore.acquireAsync(LONG));
  }

  private CompletableFuture<Hold> queue(Semaphore semaphore) {
    var asked = semaphore.acquireAsync(LONG);
    world.settle();
    assertFalse(asked.isDone());
    return asked;
  }

  @Test
  void shouldGrantNoMoreThanTheNumberOfPermits() {
    var first = acquire(two(alice));
    var second = acquire(two(bob));
    assertTrue(first.held() && second.held());
    assertTrue(world.get(two(bob).tryAcquireAsync()).isEmpty());
    var third = queue(two(alice));

    world.get(first.releaseAsync());

    assertTrue(world.get(third).held());
  }

  @Test
  void shouldAcquireAPermitWithOneWriteOnceTheSizeIsKnown() {
    var semaphore = two(alice);
    world.get(acquire(semaphore).releaseAsync());
    alice.link.writes().clear();
    alice.link.reads().clear();

    acquire(semaphore);

    assertEquals(List.of("commitAsync"), alice.link.writes());
    assertEquals(List.of(), alice.link.reads());
  }

  @Test
  void shouldGrantPermitsInRequestOrder() {
    var held = List.of(acquire(two(alice)), acquire(two(alice)));
    var order = new ArrayList<Integer>();
    var turns = new ArrayList<CompletableFuture<?>>();
    for (int i = 0; i < 6; i++) {
      int place = i;
      turns.add(
          queue(two(i % 2 == 0 ? alice : bob))
              .thenCompose(turn -> {
                order.add(place);
                return turn.releaseAsync();
              }));
    }

    world.get(held.get(0).releaseAsync());
    turns.forEach(world::get);

    assertEquals(List.of(0, 1, 2, 3, 4, 5), order);
  }

  @Test
  void shouldExplainInTheTimeoutErrorWhyNoPermitWasGranted() {
    acquire(two(alice));
    acquire(two(alice));

    var late = two(bob).acquireAsync(Duration.ofSeconds(3));
    world.time.advance(Duration.ofSeconds(4));

    var error = assertThrows(CompletionException.class, late::join);
    var cause = assertInstanceOf(LockTimeoutException.class, error.getCause());
    String reason =
        "semaphore 'a' was not granted within 3 s: no permit was free, or there are earlier waiters;"
            + " it was held by alice on ";
    assertTrue(cause.getMessage().startsWith(reason), cause::getMessage);
  }

  @Test
  void shouldFreeThePermitsOfALostLease() {
    var lost = List.of(acquire(two(alice)), acquire(two(alice)));
    var waiting = List.of(queue(two(bob)), queue(two(bob)));

    alice.link.cut();

    waiting.forEach(next -> assertTrue(world.get(next).held()));
    lost.forEach(hold -> assertFalse(hold.held()));
  }

  @Test
  void shouldRejectADifferentNumberOfPermits() {
    acquire(two(alice));

    var refused = bob.locks.semaphore("a", 3).acquireAsync(LONG);
    world.settle();

    var error = assertThrows(CompletionException.class, refused::join);
    var cause = assertInstanceOf(InvalidArgumentException.class, error.getCause());
    assertEquals(
        "semaphore 'a' has 2 permits, not 3: use the same number everywhere, resize it,"
            + " or call allowingOtherSizes()",
        cause.getMessage());
  }

  @Test
  void shouldGrantToWaitersWhenResizedUp() {
    acquire(two(alice));
    acquire(two(alice));
    var waiting = List.of(queue(two(bob)), queue(two(bob)));
    var last = queue(two(bob));

    world.get(two(alice).resizeAsync(4));

    waiting.forEach(next -> assertTrue(world.get(next).held()));
    world.settle();
    assertFalse(last.isDone());
  }

  @Test
  void shouldNotRevokePermitsWhenResizedDown() {
    var held = List.of(acquire(two(alice)), acquire(two(alice)));
    var known = two(bob);
    assertTrue(world.get(known.tryAcquireAsync()).isEmpty());

    world.get(two(bob).resizeAsync(1));
    assertTrue(held.stream().allMatch(Hold::held));
    world.get(held.get(0).releaseAsync());

    assertTrue(world.get(known.tryAcquireAsync()).isEmpty(), "one is held, and there is one");
    world.get(held.get(1).releaseAsync());
    assertTrue(world.get(known.tryAcquireAsync()).isPresent());
  }

  @Test
  void shouldAcceptTheOldAndTheNewSizeAfterAResize() {
    world.get(acquire(two(alice)).releaseAsync());

    world.get(two(alice).resizeAsync(5));

    assertTrue(acquire(two(bob)).held());
    assertTrue(acquire(bob.locks.semaphore("a", 5)).held());
    var refused = bob.locks.semaphore("a", 3).acquireAsync(LONG);
    world.settle();
    assertThrows(CompletionException.class, refused::join);
  }

  @Test
  void shouldResizeAnUnusedSemaphore() {
    world.get(two(alice).resizeAsync(1));

    acquire(two(bob));

    assertTrue(world.get(two(bob).tryAcquireAsync()).isEmpty());
  }

  @Test
  void shouldRecreateADeletedSizeKey() {
    var semaphore = two(alice);
    acquire(semaphore);
    world.get(world.bucket().deleteAsync("semaphore.a.size"));

    assertTrue(acquire(semaphore).held());

    assertTrue(world.get(two(bob).tryAcquireAsync()).isEmpty());
  }

  @Test
  void shouldRejectANonNumericStoredSize() {
    world.get(acquire(two(alice)).releaseAsync());
    world.get(
        world.bucket().putAsync("semaphore.a.size", Bytes.utf8("many"), WriteOptions.DEFAULT));

    var refused = two(bob).acquireAsync(LONG);
    var unchanged = two(bob).resizeAsync(3);
    world.settle();

    assertThrows(CompletionException.class, refused::join);
    assertThrows(CompletionException.class, unchanged::join);
  }

  @Test
  void shouldRejectPermitCountsOutOfRange() {
    assertThrows(InvalidArgumentException.class, () -> alice.locks.semaphore("a", 0));
    assertThrows(
        InvalidArgumentException.class,
        () -> alice.locks.semaphore("a", Semaphore.MAX_PERMITS + 1));
    assertThrows(InvalidArgumentException.class, () -> two(alice).resizeAsync(0));
  }

  @Test
  void shouldLeakNoKeysAfterTheClientsClose() {
    acquire(two(alice));
    var waiting = two(bob).acquireAsync(Duration.ofSeconds(1));
    world.get(waiting);
    world.get(alice.locks.closeAsync());
    world.get(bob.locks.closeAsync());
    world.time.advance(Duration.ofSeconds(40));

    assertEquals(List.of(), world.get(world.bucket().keysAsync()).items());
    assertEquals(0, world.retained());
  }

  @Test
  void shouldListPermitHoldersAndEvictOne() {
    var first = acquire(two(alice));
    acquire(two(bob));
    var third = queue(two(bob));

    AccessStatus found = world.get(two(bob).statusAsync());

    assertEquals(
        List.of("alice", "bob"), found.holders().stream().map(LockStatus.Holder::owner).toList());
    assertEquals(List.of("bob"), found.waiters().stream().map(LockStatus.Waiter::owner).toList());
    var loser = found.holders().get(0);
    assertEquals(first.token(), loser.token());

    assertTrue(world.get(two(bob).evictAsync(loser)));

    assertTrue(world.get(third).held());
    assertEquals(new LossReason.Forced("bob on " + HostLabel.HERE), world.get(first.lost()));
    assertFalse(world.get(two(bob).evictAsync(loser)), "it has none any more");
  }

  @Test
  void shouldLeaveNoKeysOnceUnused() {
    world.get(acquire(two(alice)).releaseAsync());
    acquire(bob.locks.semaphore("crashed", 3));
    bob.link.cut();

    world.time.advance(Duration.ofSeconds(25));

    assertEquals(1, world.retained(), "only the lease of the running client");
    assertTrue(acquire(alice.locks.semaphore("a", 7)).held());
  }

  @Test
  void shouldEnforceThePermitCountWhilePermitsAreHeldForALongTime() {
    var first = acquire(two(alice));
    acquire(two(alice));
    var waiting = queue(two(bob));
    world.time.advance(Duration.ofMinutes(1));

    var error = assertThrows(CompletionException.class, () -> acquire(bob.locks.semaphore("a", 3)));
    assertInstanceOf(InvalidArgumentException.class, error.getCause());
    assertFalse(waiting.isDone());
    world.get(first.releaseAsync());
    assertTrue(world.get(waiting).held());
    assertTrue(world.get(two(bob).tryAcquireAsync()).isEmpty());
  }

  @Test
  void shouldRememberTheNewSizeOfAnUnusedSemaphore() {
    world.get(acquire(two(alice)).releaseAsync());
    world.time.advance(Duration.ofMinutes(1));
    world.get(bob.locks.semaphore("a", 7).resizeAsync(1));
    world.time.advance(Duration.ofMinutes(1));

    assertTrue(acquire(two(alice)).held());
    assertTrue(world.get(two(alice).tryAcquireAsync()).isEmpty());
  }

  @Test
  void shouldEnforceAPermitCountStoredByAnOlderHoldfastVersion() {
    alice.acquire("creates the bucket");
    var named = WriteOptions.DEFAULT.headers(Headers.of("Semaphore-Named", "1"));
    world.get(world.bucket().putAsync("semaphore.a.size", Bytes.utf8("1"), named));
    world.time.advance(Duration.ofMinutes(1));

    assertThrows(CompletionException.class, () -> acquire(two(bob)));
    assertTrue(acquire(bob.locks.semaphore("a", 1)).held());
  }

  @Test
  void shouldAcceptAnyNumberOfPermitsAsSoonAsItIsUnused() {
    var old = two(alice);
    world.get(acquire(old).releaseAsync());

    var held = Stream.generate(() -> acquire(bob.locks.semaphore("a", 3))).limit(3).toList();

    assertThrows(CompletionException.class, () -> acquire(old));
    held.forEach(hold -> world.get(hold.releaseAsync()));
    assertTrue(acquire(old).held());
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void shouldLimitEachCallerToItsOwnNumberWhenOtherSizesAreAllowed(boolean oldFirst) {
    var old = two(alice);
    var next = bob.locks.semaphore("a", 3).allowingOtherSizes();
    var first = acquire(oldFirst ? old : next);
    world.time.advance(Duration.ofMinutes(1));
    acquire(oldFirst ? next : old);

    assertTrue(world.get(old.tryAcquireAsync()).isEmpty());
    var third = acquire(next);
    assertTrue(world.get(next.tryAcquireAsync()).isEmpty());
    var waiting = queue(old);
    world.get(first.releaseAsync());
    world.get(third.releaseAsync());
    assertTrue(world.get(waiting).held());
  }

  @Test
  void shouldFollowAResizeWhenOtherSizesAreAllowed() {
    var any = bob.locks.semaphore("a", 1).allowingOtherSizes();
    acquire(any);

    world.get(two(alice).resizeAsync(2));

    assertTrue(world.get(any.tryAcquireAsync()).isPresent());
    assertTrue(world.get(any.tryAcquireAsync()).isEmpty());
  }

  @Test
  void shouldKeepAcceptingThePreviousNumberWhenAResizeIsRepeated() {
    acquire(two(alice));

    world.get(bob.locks.semaphore("a", 5).resizeAsync(5));
    world.get(bob.locks.semaphore("a", 5).resizeAsync(5));

    assertTrue(acquire(two(alice)).held());
  }

  @Test
  void shouldFollowSeveralResizesWithHoldsOfSeveralPermits() {
    var semaphore = two(alice);
    world.get(world.get(semaphore.permits(2).acquireAsync(LONG)).releaseAsync());

    world.get(two(bob).resizeAsync(3));
    world.get(bob.locks.semaphore("a", 3).resizeAsync(4));

    assertTrue(world.get(semaphore.permits(4).acquireAsync(LONG)).held());
  }
}
