package io.holdfast.locks;

import static io.holdfast.locks.LockWorld.LONG;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.Condition;
import io.holdfast.kv.Entry;
import io.holdfast.kv.Headers;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.Operation;
import io.holdfast.kv.Transaction;
import io.holdfast.kv.Ttl;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("G30")
class SeveralPermitsTest {
  private static final String HELD = "semaphore.a.held.";

  private final LockWorld world = new LockWorld(3);
  private final LockWorld.Peer alice = world.peer("alice");
  private final LockWorld.Peer bob = world.peer("bob");

  private static Semaphore four(LockWorld.Peer peer) {
    return peer.locks.semaphore("a", 4);
  }

  private CompletableFuture<Hold> request(LockWorld.Peer peer, int count) {
    var request = four(peer).permits(count).acquireAsync(LONG);
    world.settle();
    return request;
  }

  private int available() {
    return world.get(four(bob).availablePermitsAsync());
  }

  private List<Entry> held() {
    return world.get(world.bucket().entriesAsync(HELD + ">")).items();
  }

  @Test
  void shouldServeTwoCallersThatEachNeedMostPermits() {
    var first = request(alice, 3);
    var second = request(bob, 3);
    assertFalse(second.isDone());
    assertEquals(1, available(), "the waiter takes none");

    assertEquals(ReleaseOutcome.RELEASED, world.get(first.join().releaseAsync()));
    world.get(world.get(second).releaseAsync());

    assertEquals(4, available());
  }

  @Test
  void shouldNotLetASmallRequestOvertakeALargeOne() {
    var holds = List.of(request(alice, 1).join(), request(alice, 2).join());
    var large = request(bob, 4);
    var small = request(alice, 1);
    assertTrue(world.get(four(alice).tryAcquireAsync()).isEmpty());

    world.get(holds.get(1).releaseAsync());
    world.settle();
    assertFalse(large.isDone() || small.isDone());
    world.get(holds.get(0).releaseAsync());

    Hold all = world.get(large);
    assertFalse(small.isDone());
    world.get(all.releaseAsync());
    assertTrue(world.get(small).held());
  }

  @Test
  void shouldAdmitTheNextWaiterWhenALargeRequestIsCancelled() {
    assertTrue(request(alice, 2).isDone());
    var large = request(bob, 3);
    var small = request(alice, 2);

    large.cancel(false);

    assertTrue(world.get(small).held());
  }

  @Test
  void shouldFreeAllPermitsOfACrashedHolder() {
    assertTrue(request(alice, 3).isDone());
    var waiter = request(bob, 4);

    alice.scheduler.kill();

    assertTrue(world.get(waiter).held());
  }

  /** Earlier releases know nothing of counts: they admit a holder while fewer keys are live. */
  @ParameterizedTest
  @CsvSource({"3, true", "4, false"})
  void shouldMakeEveryHeldPermitVisibleToOlderClients(int taken, boolean admitted) {
    assertTrue(request(alice, taken).isDone());
    long size = world.get(world.bucket().getAsync("semaphore.a.size")).orElseThrow().revision();

    var earlier =
        Transaction.when(new Condition.KeyUntraced("semaphore.a.queue.earlier"))
            .and(new Condition.NewestUnder("semaphore.a.queue.", 0))
            .and(new Condition.KeyAt("semaphore.a.size", size))
            .and(new Condition.FewerUnder(HELD, 4))
            .then(Operation.Put.of(HELD + "earlier", Bytes.EMPTY))
            .build();

    assertEquals(
        admitted,
        world.get(world.bucket().commitAsync(earlier)) instanceof Transaction.Result.Committed);
  }

  @ParameterizedTest
  @CsvSource({"0, true", "0, false", "2, true", "2, false"})
  void shouldFreeTheRemainingPermitsAfterOneKeyIsPurgedByHand(int permit, boolean releases) {
    Hold hold = request(alice, 3).join();
    Entry purged = held().get(permit);
    world.get(
        world
            .bucket()
            .commitAsync(
                Transaction.always()
                    .then(new Operation.Purge(purged.key(), Headers.NONE, Ttl.of(LONG)))
                    .build()));

    if (releases) {
      world.get(hold.releaseAsync());
    } else {
      world.time.advance(LockWorld.TTL);
    }

    assertFalse(hold.held());
    assertEquals(4, available());
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 2})
  void shouldEvictAllPermitsOfOneHold(int permit) {
    Hold hold = request(alice, 3).join();
    Hold other = request(alice, 1).join();
    var holders = world.get(four(bob).statusAsync()).holders();
    assertEquals(hold.token(), holders.get(0).token());

    assertTrue(world.get(four(bob).evictAsync(holders.get(permit))));

    assertEquals(3, available());
    assertInstanceOf(LossReason.Forced.class, world.get(hold.lost()));
    assertTrue(other.held());
  }

  @ParameterizedTest
  @EnumSource
  void shouldAcquireAndReleasePermitsOnceWhenRepliesAreLost(Link.Fault fault) {
    alice.link.plan(Link.puts(".held."), fault);
    Hold hold = world.get(request(alice, 3));
    assertEquals(1, available());

    alice.link.plan(Link.removes(".held."), fault);
    assertEquals(ReleaseOutcome.RELEASED, world.get(hold.releaseAsync()));
    assertEquals(4, available());
  }

  @Test
  void shouldReleaseAllPermitsOfAGrantThatWasCancelled() {
    alice.link.delay(Duration.ofMillis(10));
    var request = request(alice, 3);
    for (int i = 0; i < 200 && available() == 4; i++) {
      world.settle();
    }
    assertEquals(1, available());

    assertTrue(request.cancel(false));
    world.time.advance(Duration.ofSeconds(1));

    assertEquals(4, available());
  }

  @Test
  void shouldRejectMorePermitsThanTheSemaphoreHas() {
    assertThrows(InvalidArgumentException.class, () -> four(alice).permits(0));
    assertThrows(
        InvalidArgumentException.class,
        () -> four(alice).permits(Semaphore.MAX_PERMITS_PER_HOLD + 1));
    assertEquals(
        "cannot acquire 5 permits of semaphore 'a', which has 4: request fewer, or resize it",
        assertThrows(CompletionException.class, request(alice, 5)::join).getCause().getMessage());

    world.get(four(bob).resizeAsync(5));

    assertTrue(world.get(request(alice, 5)).held());
  }

  @Test
  void shouldFailAWaiterWhoseRequestExceedsTheReducedPermitCount() {
    Hold hold = request(alice, 3).join();
    var large = request(bob, 4);
    var small = request(bob, 1);

    world.get(four(bob).resizeAsync(2));

    assertInstanceOf(
        InvalidArgumentException.class,
        assertThrows(CompletionException.class, () -> world.get(large)).getCause());
    assertEquals(0, available());
    world.get(hold.releaseAsync());
    assertTrue(world.get(small).held());
  }

  @Test
  void shouldNeverExceedTheCapacityUnderMixedRequests() {
    var random = new SplittableRandom(1);
    int[] inUse = {0};
    var calls = new ArrayList<CompletableFuture<?>>();
    alice.link.delay(Duration.ofMillis(6));
    for (int i = 0; i < 300; i++) {
      int count = random.nextInt(1, 5);
      var work = Duration.ofMillis(random.nextInt(30));
      var call =
          four(random.nextBoolean() ? alice : bob)
              .permits(count)
              .whileHeldAsync(
                  LONG,
                  hold -> {
                    inUse[0] += count;
                    assertTrue(inUse[0] <= 4, inUse[0] + " permits are in use");
                    var done = new CompletableFuture<Boolean>();
                    world.time.schedule(
                        work,
                        () -> {
                          inUse[0] -= count;
                          done.complete(true);
                        });
                    return done;
                  });
      world.time.advance(Duration.ofMillis(random.nextInt(20)));
      if (random.nextInt(5) > 0 || !call.cancel(false)) {
        calls.add(call);
      }
    }

    calls.forEach(world::get);
    world.time.advance(Duration.ofSeconds(1));
    assertEquals(List.of(), held());
  }
}
