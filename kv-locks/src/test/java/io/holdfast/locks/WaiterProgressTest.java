package io.holdfast.locks;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.UnavailableException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A waiter gets a free mutex without delay, whatever happens to those ahead of it. */
@Tag("G30")
class WaiterProgressTest {
  private static final String COMMIT = "commitAsync";

  /** Long enough for a waiter to start watching, and too short for it to poll. */
  private static final Duration WATCHING = ofSeconds(2);

  private final LockWorld world = new LockWorld(10);
  private final LockWorld.Peer alice = world.peer("alice");
  private final LockWorld.Peer bob = world.peer("bob");
  private final LockWorld.Peer carol = world.peer("carol");

  private void assertGrantedSoon(CompletableFuture<MutexHandle> waiting) {
    assertTrue(world.time.runUntil(waiting::isDone, WATCHING));
    var holder = world.get(world.peer("observer").locks.statusAsync("a")).holder().orElseThrow();
    assertEquals(holder.token(), waiting.join().token());
  }

  /** Frees the lock without a hand-over, as the end of the holder's lease does. */
  private void deleteLock() {
    world.get(world.bucket().deleteAsync("lock.a"));
  }

  private static long commits(LockWorld.Peer peer) {
    return peer.link.writes().stream().filter(COMMIT::equals).count();
  }

  /** Returns how many writes it takes {@code peer} to get the lock or a ticket, and undoes that. */
  private long writesToAsk(LockWorld.Peer peer) {
    long before = commits(peer);
    var asked = peer.queue("a");
    long writes = commits(peer) - before;
    if (!asked.cancel(false)) {
      world.get(asked.join().releaseAsync());
    }
    world.settle();
    return writes;
  }

  @Test
  void shouldNeedOneWriteToAskWhileContentionStaysTheSame() {
    var first = alice.acquire("a");
    assertEquals(2, writesToAsk(bob));
    assertEquals(1, writesToAsk(bob));
    var second = bob.queue("a");
    world.get(first.releaseAsync());
    assertEquals(1, writesToAsk(alice));

    world.get(world.get(second).releaseAsync());

    assertEquals(1, writesToAsk(bob));
    assertEquals(2, writesToAsk(alice));
    assertEquals(1, writesToAsk(alice));
  }

  @Test
  void shouldRetryAnAcquireThatTheStoreDidNotAccept() {
    alice.link.failNext(COMMIT, new UnavailableException("no leader"));

    assertGrantedSoon(alice.ask("a"));
  }

  @Test
  void shouldNotQueueATryAcquireWhoseOutcomeIsUnknown() {
    alice.acquire("a");
    bob.link.plan(Link.puts("lock."), Link.Fault.LOSE_REQUEST);

    var tried = bob.locks.mutex("a").tryAcquireAsync();
    world.time.advance(WATCHING);

    assertEquals(Optional.empty(), tried.getNow(null));
  }

  @Test
  void shouldTakeOverDespiteAFailedReadAndAFailedWrite() {
    alice.acquire("a");
    var waiting = bob.queue("a");
    bob.link.failNext("rangesAsync", new UnavailableException("no leader"));
    bob.link.failNext(COMMIT, new UnavailableException("no leader"));

    deleteLock();

    assertGrantedSoon(waiting);
  }

  @Test
  void shouldRetryAFailedTakeOverWithoutAnyEvent() {
    alice.acquire("a");
    var waiting = bob.queue("a");
    bob.link.loseEvents();
    bob.link.failNext(COMMIT, new UnavailableException("no leader"));

    deleteLock();

    assertGrantedSoon(waiting);
  }

  @Test
  void shouldTakeOverFromAPredecessorThatWasGrantedTheLock() {
    var held = alice.acquire("a");
    var second = bob.queue("a");
    var third = carol.queue("a");
    world.time.advance(WATCHING);
    world.get(held.releaseAsync());
    world.get(second);
    world.settle();

    deleteLock();

    assertGrantedSoon(third);
  }

  @Test
  void shouldTakeOverAfterThePredecessorHasGivenUp() {
    alice.acquire("a");
    var second = bob.queue("a");
    var third = carol.queue("a");
    world.time.advance(WATCHING);
    second.cancel(false);
    world.settle();

    deleteLock();

    assertGrantedSoon(third);
  }

  @Test
  void shouldTakeOverFromAWaiterOfTheSameClientThatWasGrantedTheLock() {
    var held = alice.acquire("a");
    var second = bob.queue("a");
    var third = bob.queue("a");
    world.get(held.releaseAsync());
    world.get(second);

    deleteLock();

    assertGrantedSoon(third);
  }

  @Test
  void shouldTakeOverSoonAfterAWaiterOfTheSameClientHasGivenUp() {
    alice.acquire("a");
    var second = bob.queue("a");
    var third = bob.queue("a");
    second.cancel(false);
    world.time.advance(ofMillis(200));

    deleteLock();
    world.settle();

    assertTrue(third.isDone());
  }

  @Test
  void shouldWatchTheStoreForOnlyOneWaiterOfAClient() {
    alice.acquire("a");
    var unused = bob.queue("a");
    world.time.advance(WATCHING);
    int watches = bob.link.openWatches();

    unused = bob.queue("a");
    world.time.advance(WATCHING);

    assertEquals(watches, bob.link.openWatches());
  }

  @Test
  void shouldCloseTheWatchOfAWaiterThatGivesUp() {
    alice.acquire("a");
    var waiting = bob.queue("a");
    world.time.advance(WATCHING);
    int watches = bob.link.openWatches();

    waiting.cancel(false);
    world.settle();

    assertEquals(watches - 1, bob.link.openWatches());
  }

  @Test
  void shouldSeeAHandOverAtOnceAfterQueueingWithAnUnknownOutcome() {
    var held = alice.acquire("a");
    bob.link.plan(Link.puts("lock."), Link.Fault.LOSE_REQUEST);
    var waiting = bob.queue("a");

    world.get(held.releaseAsync());
    world.settle();

    assertTrue(waiting.isDone());
  }

  @Test
  void shouldQueueOnceWhenARequestArrivesJustBeforeItsRetry() {
    alice.acquire("a");
    writesToAsk(bob);
    var writes = bob.link.stall(COMMIT);
    var waiting = bob.queue("a");
    var late = writes.remove().timeOut();
    assertTrue(world.time.runUntil(() -> !writes.isEmpty(), WATCHING));
    bob.link.unstall(COMMIT);

    late.deliver();
    writes.remove().deliver();
    deleteLock();

    assertGrantedSoon(waiting);
    assertEquals(List.of(), world.keys("queue.>"));
  }

  @Test
  void shouldFindAHandOverThatABrokenWatchMissed() {
    var held = alice.acquire("a");
    var waiting = bob.queue("a");

    bob.link.breakWatches();
    world.get(held.releaseAsync());

    assertTrue(world.time.runUntil(waiting::isDone, ofMillis(500)));
  }

  @Test
  void shouldTakeOverAfterItsWatchesBroke() {
    alice.acquire("a");
    var waiting = bob.queue("a");
    world.time.advance(WATCHING);

    bob.link.breakWatches();
    bob.link.loseEvents();
    deleteLock();

    assertGrantedSoon(waiting);
  }

  @Test
  void shouldRetryAFailedTakeOverOfAWatchedLock() {
    alice.acquire("a");
    var waiting = bob.queue("a");
    world.time.advance(WATCHING);
    bob.link.failNext(COMMIT, new UnavailableException("no leader"));

    deleteLock();

    assertGrantedSoon(waiting);
  }

  @Test
  void shouldWaitAgainWhenTheFreeLockIsTakenBeforeItsWriteArrives() {
    alice.acquire("a");
    var waiting = bob.queue("a");
    var writes = bob.link.stall(COMMIT);
    deleteLock();
    assertTrue(world.time.runUntil(() -> !writes.isEmpty(), WATCHING));
    bob.link.unstall(COMMIT);
    long other = world.get(world.bucket().putAsync("lock.a", Bytes.EMPTY));

    writes.remove().deliver();
    world.settle();
    assertFalse(waiting.isDone());
    world.get(world.bucket().deleteAsync("lock.a", other));

    assertGrantedSoon(waiting);
  }

  @Test
  void shouldQueueBehindAPausedWaiterOfAFreeLock() {
    alice.acquire("a");
    var second = bob.queue("a");
    bob.scheduler.pause();
    deleteLock();

    var third = carol.queue("a");
    assertFalse(third.isDone());
    bob.scheduler.resume();

    assertEquals(ReleaseOutcome.HANDED_OVER, world.get(world.get(second).releaseAsync()));
    world.settle();
    assertTrue(third.isDone());
  }

  @Test
  void shouldQueueAgainAfterItsTicketWasDeleted() {
    var held = alice.acquire("a");
    var waiting = bob.queue("a");

    world.get(world.bucket().deleteAsync(world.keys("queue.>").get(0)));
    world.time.advance(WATCHING);

    assertEquals(ReleaseOutcome.HANDED_OVER, world.get(held.releaseAsync()));
    assertGrantedSoon(waiting);
  }

  @Test
  void shouldRemoveAnEntryOfTheQueueThatNoClientOwns() {
    alice.acquire("a");
    var waiting = bob.queue("a");
    String ticket = world.keys("queue.>").get(0);
    waiting.cancel(false);
    world.settle();
    world.get(world.bucket().putAsync(ticket + "x", Bytes.EMPTY));
    deleteLock();
    carol.link.plan(Link.removes("queue."), Link.Fault.LOSE_REQUEST);

    assertGrantedSoon(carol.ask("a"));
    assertEquals(List.of(), world.keys("queue.>"));
  }

  @Test
  void shouldFindTheTicketOfARequestThatArrivedLate() {
    alice.acquire("a");
    writesToAsk(bob);
    var writes = bob.link.stall(COMMIT);
    var waiting = bob.queue("a");
    bob.link.unstall(COMMIT);
    writes.remove().timeOut().deliver();
    world.time.advance(WATCHING);
    assertEquals(1, world.keys("queue.>").size());

    deleteLock();

    assertGrantedSoon(waiting);
  }

  @Test
  @Tag("extended")
  void shouldGrantToTheNextWaiterAfterThousandsHaveLeftTheQueue() {
    // Reported for another library: after many cancellations, no waiter is served.
    // https://github.com/etcd-io/etcd/issues/13336
    var held = alice.acquire("a");
    for (int i = 0; i < 5_000; i++) {
      bob.queue("a").cancel(false);
    }
    var waiting = carol.queue("a");

    world.get(held.releaseAsync());
    world.settle();

    assertTrue(waiting.isDone());
  }
}
