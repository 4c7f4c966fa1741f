package io.holdfast.locks;

import static io.holdfast.locks.LockWorld.LONG;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.IndeterminateException;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.Operation;
import io.holdfast.kv.Transaction;
import io.holdfast.kv.UnavailableException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class CyclicBarrierTest {
  private static final Predicate<Transaction> ARRIVAL =
      transaction -> transaction.operations().get(0) instanceof Operation.Put;
  private static final Predicate<Transaction> END = ARRIVAL.negate();

  private final LockWorld world = new LockWorld(9);
  private final LockWorld.Peer alice = world.peer("alice");
  private final LockWorld.Peer bob = world.peer("bob");
  private final LockWorld.Peer carol = world.peer("carol");

  private CompletableFuture<Integer> come(LockWorld.Peer peer, Duration timeout) {
    var waiting = peer.locks.cyclicBarrier("a", 3).awaitAsync(timeout);
    world.time.advance(Duration.ofSeconds(1));
    return waiting;
  }

  private CompletableFuture<Integer> come(LockWorld.Peer peer) {
    return come(peer, LONG);
  }

  private <X extends HoldfastException> X failure(Class<X> type, CompletableFuture<?> failing) {
    return assertInstanceOf(
        type, assertThrows(CompletionException.class, () -> world.get(failing)).getCause());
  }

  private void assertBroken(String why, CompletableFuture<?> waiting) {
    assertEquals(
        "this round of barrier 'a' is broken: " + why,
        failure(BarrierBrokenException.class, waiting).getMessage());
  }

  private void assertPass(List<CompletableFuture<Integer>> all) {
    assertEquals(List.of(0, 1, 2), all.stream().map(world::get).toList());
  }

  @Test
  void shouldReleaseAllPartiesWhenTheLastArrives() {
    var first = List.of(come(alice), come(bob));
    first.forEach(waiting -> assertFalse(waiting.isDone()));

    assertPass(List.of(first.get(0), first.get(1), come(carol)));
  }

  @Test
  void shouldStartANewRoundAfterTheBarrierTrips() {
    for (int round = 0; round < 3; round++) {
      assertPass(List.of(come(bob), come(carol), come(alice)));
    }
  }

  @Test
  void shouldBreakForAllPartiesWhenOneTimesOut() {
    var waiting = come(alice);
    var impatient = come(bob, Duration.ofSeconds(3));

    assertBroken("bob timed out after 3 s", impatient);
    assertBroken("bob timed out after 3 s", waiting);
    assertPass(List.of(come(alice), come(bob), come(carol)));
  }

  @Test
  void shouldBreakForAllPartiesWhenOneCancels() {
    var waiting = come(alice);
    come(bob).cancel(false);

    assertBroken("bob cancelled its wait", waiting);
  }

  @Test
  void shouldBreakForAllPartiesWhenOneIsInterrupted() {
    var waiting = come(alice);

    Thread.currentThread().interrupt();
    assertThrows(InterruptedException.class, () -> bob.locks.cyclicBarrier("a", 3).await(LONG));

    assertBroken("bob cancelled its wait", waiting);
    assertPass(List.of(come(alice), come(bob), come(carol)));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 5, 15, 25, 35, 45, 55, 65})
  void shouldBreakWhenAPartyCancelsAtAnyPointOfItsArrival(int afterMillis) {
    var waiting = come(alice);
    bob.link.delay(Duration.ofMillis(10));

    var cancelled = bob.locks.cyclicBarrier("a", 3).awaitAsync(LONG);
    world.time.advance(Duration.ofMillis(afterMillis));
    cancelled.cancel(false);

    assertBroken("bob cancelled its wait", waiting);
  }

  @Test
  void shouldBreakWhenAPartyCancelsAfterItsArrivalRequestIsLost() {
    var waiting = come(alice);
    bob.link.plan(ARRIVAL, Link.Fault.LOSE_REQUEST);

    come(bob).cancel(false);

    assertBroken("bob cancelled its wait", waiting);
  }

  @Test
  void shouldNotBreakTheNextRoundWhenTheReplyToACancellationIsLost() {
    var waiting = come(alice);
    bob.link.plan(END, Link.Fault.LOSE_ANSWER);
    bob.locks.cyclicBarrier("a", 3).awaitAsync(LONG).cancel(false);
    assertBroken("bob cancelled its wait", waiting);

    var next = come(alice);
    world.time.advance(LockWorld.TTL);

    assertPass(List.of(next, come(bob), come(carol)));
  }

  @Test
  void shouldBreakWhenAWaitingPartyDies() {
    var waiting = List.of(come(alice), come(bob));

    alice.scheduler.kill();

    assertBroken("the lease of a waiting participant has ended", waiting.get(1));
    assertFalse(waiting.get(0).isDone());
    assertEquals(List.of(), world.get(world.bucket().keysAsync("barrier.>")).items());
  }

  @Test
  void shouldNotCountAPartyThatDiedWhileTheOthersWereDisconnected() {
    var waiting = List.of(come(alice), come(bob));
    alice.scheduler.kill();
    bob.link.cut();
    world.time.advance(LockWorld.TTL.dividedBy(2));
    bob.link.heal();
    world.time.advance(LockWorld.TTL);

    assertBroken("the lease of a waiting participant has ended", waiting.get(1));
  }

  @Test
  void shouldBreakForAPartyThatLosesItsLease() {
    var waiting = List.of(come(alice), come(bob));
    alice.link.cut();
    world.time.advance(LockWorld.TTL);
    alice.link.heal();

    assertBroken("the lease of alice has ended", waiting.get(0));
    failure(BarrierBrokenException.class, waiting.get(1));
  }

  @Test
  void shouldReportAnIndeterminateOutcomeWhenDisconnectedWhileWaiting() {
    var waiting = come(alice, Duration.ofSeconds(3));
    alice.link.cut();

    failure(IndeterminateException.class, waiting);
  }

  @Test
  void shouldFailAsUnavailableWhenDisconnectedBeforeArriving() {
    alice.link.cut();

    failure(UnavailableException.class, come(alice, Duration.ofSeconds(3)));
  }

  @ParameterizedTest
  @EnumSource
  void shouldArriveOnceWhenTheArrivalIsIndeterminate(Link.Fault fault) {
    bob.link.plan(ARRIVAL, fault);

    assertPass(List.of(come(alice), come(bob), come(carol)));
  }

  @ParameterizedTest
  @EnumSource
  void shouldReleaseAllPartiesWhenTheLastArrivalIsIndeterminate(Link.Fault fault) {
    carol.link.plan(END, fault);

    assertPass(List.of(come(alice), come(bob), come(carol)));
  }

  @ParameterizedTest
  @EnumSource
  void shouldBreakOnATimeoutEvenIfTheStoreRequestOrReplyIsLost(Link.Fault fault) {
    var waiting = List.of(come(alice), come(bob, Duration.ofSeconds(3)));
    bob.link.plan(END, fault);

    waiting.forEach(each -> assertBroken("bob timed out after 3 s", each));
  }

  @Test
  void shouldEndTheWaitWhenTheClientIsClosed() {
    var waiting = List.of(come(alice), come(bob));

    world.get(alice.locks.closeAsync());

    failure(UnavailableException.class, waiting.get(0));
    failure(BarrierBrokenException.class, waiting.get(1));
  }

  @Test
  void shouldRejectADifferentNumberOfParties() {
    assertFalse(come(alice).isDone());

    var error =
        failure(InvalidArgumentException.class, bob.locks.cyclicBarrier("a", 2).awaitAsync(LONG));

    assertEquals(
        "barrier 'a' was requested with 2 parties, but its waiters specified 3:"
            + " use the same number everywhere",
        error.getMessage());
  }

  @Test
  void shouldRejectArgumentsOutOfRange() {
    assertThrows(InvalidArgumentException.class, () -> alice.locks.cyclicBarrier("a", 0));
    assertThrows(
        InvalidArgumentException.class,
        () -> alice.locks.cyclicBarrier("a", CyclicBarrier.MAX_PARTIES + 1));
  }

  @Test
  void shouldSupportTheMaximumNumberOfParties() {
    var barrier = alice.locks.cyclicBarrier("b", CyclicBarrier.MAX_PARTIES);
    var all =
        IntStream.range(0, CyclicBarrier.MAX_PARTIES)
            .mapToObj(i -> barrier.awaitAsync(LONG))
            .toList();

    all.forEach(world::get);
  }
}
