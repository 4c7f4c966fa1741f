package io.holdfast.locks;

import static io.holdfast.locks.LockWorld.LONG;
import static io.holdfast.locks.LockWorld.TTL;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.Entry;
import io.holdfast.kv.WatchOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how waiters take over when no holder hands over, and what that costs. */
class TakeoverTest {
  private final LockWorld world = new LockWorld(6);
  private final LockWorld.Peer alice = world.peer("alice");
  private final LockWorld.Peer bob = world.peer("bob");

  /** Runs until the lease of a holder that has just died is about to end. */
  private void almostOutlive(Duration left) {
    var lease = world.get(world.bucket().entriesAsync("lease.*")).items().get(0);
    var age = Duration.between(lease.created(), world.time.clock().wallTime());
    world.time.advance(TTL.minus(age).minus(left));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 100, 149, 151, 300, 700, 999, 1001, 3000})
  void shouldTakeOverWithin200MillisecondsOfLeaseExpiry(int queuedBefore) {
    // Reported for another library: a new waiter waits a full lease for a long-dead holder.
    // https://github.com/awslabs/amazon-dynamodb-lock-client/issues/34
    alice.acquire("a");
    alice.scheduler.kill();
    almostOutlive(Duration.ofMillis(queuedBefore));
    var waiting = bob.ask("a");

    world.time.advance(Duration.ofMillis(queuedBefore + 200));

    assertTrue(waiting.isDone());
  }

  /** Its own lease lasts a day, but the leases ahead of it end soon. */
  @Test
  void shouldTakeOverPromptlyRegardlessOfTheWaitersLeaseTtl() {
    var patient = world.time.client("patient");
    var locks = Locks.on(world.store, LocksOptions.on(patient).leaseTtl(Duration.ofDays(1)));
    var held = alice.acquire("a");
    var next = bob.queue("a");
    var last = locks.mutex("a").acquireAsync(LockWorld.LONG);
    world.settle();
    world.get(held.releaseAsync());
    world.get(next);
    bob.scheduler.kill();

    world.time.advance(TTL.plusMillis(200));

    assertTrue(last.isDone());
  }

  @Test
  void shouldSendNoReadsDuringAShortWait() {
    var held = alice.acquire("a");
    bob.acquire("b");
    bob.link.reads().clear();
    var waiting = bob.queue("a");

    world.time.advance(Duration.ofMillis(140));
    world.get(held.releaseAsync());

    assertTrue(world.get(waiting).held());
    assertEquals(List.of(), bob.link.reads());
  }

  @Test
  void shouldNotReadOrWatchOtherWaitersWhileTheHolderRenews() {
    alice.acquire("a");
    bob.acquire("b");
    for (int i = 0; i < 20; i++) {
      var _ = alice.queue("a");
    }
    bob.link.reads().clear();
    bob.link.events().clear();
    int before = bob.link.entriesListed();
    var _ = bob.queue("a");

    world.time.advance(Duration.ofMillis(990));

    assertEquals(List.of("entriesAsync", "getAsync"), bob.link.reads());
    assertEquals(2, bob.link.entriesListed() - before, "the lock and its own ticket");
    assertEquals(List.of("queue.a"), bob.link.events(), "its own ticket");
  }

  @Test
  void shouldKeepAWaitersRequestCountIndependentOfQueueLength() {
    var held = alice.acquire("a");
    var line = new ArrayList<>(List.of(alice.queue("a")));
    for (int i = 0; i < 50; i++) {
      line.add(alice.queue("a"));
    }
    var waiting = bob.queue("a");
    world.time.advance(TTL);
    bob.link.reads().clear();
    int before = bob.link.entriesListed();

    world.time.advance(TTL.multipliedBy(5));
    assertTrue(bob.link.reads().size() <= 5, bob.link.reads().toString());
    assertEquals(2 * bob.link.reads().size(), bob.link.entriesListed() - before);

    bob.link.reads().clear();
    world.get(held.releaseAsync());
    line.forEach(next -> world.get(world.get(next).releaseAsync()));
    assertTrue(world.get(waiting).held());
    assertEquals(List.of(), bob.link.reads(), "the events tell all");
  }

  @Test
  void shouldTakeOverWhenThePrecedingWaiterDiesAfterItsGrant() {
    var held = alice.acquire("a");
    var carol = world.peer("carol");
    var carols = carol.queue("a");
    var waiting = bob.queue("a");
    world.time.advance(TTL);
    world.get(held.releaseAsync());
    assertTrue(world.get(carols).held());
    var freed = new ArrayList<Entry>();
    world.bucket().watch(WatchOptions.key("lock.a").withoutValues(), freed::add);

    carol.scheduler.kill();
    world.time.advance(TTL);

    assertTrue(waiting.isDone(), () -> "still waits after " + freed);
  }

  @Test
  @Tag("extended")
  void shouldSkipSeveralDeadWaitersWithoutWaitingForEach() {
    // Reported for another library: each dead waiter adds its own delay.
    // https://github.com/redisson/redisson/issues/2099
    var held = alice.acquire("a");
    for (int i = 0; i < 20; i++) {
      var dead = world.peer("dead" + i);
      var _ = dead.queue("a");
      dead.scheduler.kill();
    }
    var waiting = bob.queue("a");

    world.get(held.releaseAsync());
    world.time.advance(TTL.plusMillis(200));

    assertTrue(waiting.isDone());
  }

  @Test
  @Tag("extended")
  void shouldFreeTheLockOfADeadProcessWithinAMinuteByDefault() {
    // Reported for another library: the default expiry is 292 million years.
    // https://github.com/spring-projects/spring-integration/issues/3007
    var dead = world.time.client("dead");
    var options = LocksOptions.on(dead).random(new SplittableRandom(1));
    world.get(Locks.on(world.store, options).mutex("a").acquireAsync(LONG));
    dead.kill();
    var waiting = bob.ask("a");

    world.time.advance(Duration.ofMinutes(1));

    assertTrue(waiting.isDone());
  }
}
