package io.holdfast.locks;

import static io.holdfast.locks.LockWorld.LONG;
import static io.holdfast.locks.LockWorld.TTL;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.store.InMemoryStore;
import io.holdfast.testkit.simulation.VirtualScheduler;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests problems that users of other lock libraries have reported. */
@Tag("extended")
class LockTroublesTest {
  private final LockWorld world = new LockWorld(12);
  private final LockWorld.Peer alice = world.peer("alice");
  private final LockWorld.Peer bob = world.peer("bob");

  @Test
  void shouldRenewALockReacquiredAfterALoss() {
    // Reported for another library: a lock reacquired after a loss is not renewed.
    // https://github.com/redisson/redisson/issues/3712
    var lost = alice.acquire("a");
    alice.link.cut();
    world.time.advance(TTL.multipliedBy(2));
    alice.link.heal();
    var again = alice.acquire("a");
    assertTrue(again.token().isAfter(lost.token()));

    world.time.advance(TTL.multipliedBy(50));

    assertTrue(again.held());
  }

  @Test
  void shouldGrantToTheNextWaiterAfterThousandsHaveLeftTheQueue() {
    // Reported for another library: after many cancellations, no waiter is served.
    // https://github.com/etcd-io/etcd/issues/13336
    var held = alice.acquire("a");
    for (int i = 0; i < 5_000; i++) {
      bob.queue("a").cancel(false);
    }
    var waiting = world.peer("carol").queue("a");

    world.get(held.releaseAsync());
    world.settle();

    assertTrue(waiting.isDone());
  }

  @Test
  void shouldSkipSeveralDeadWaitersWithoutWaitingForEach() {
    // Reported for another library: each dead waiter adds its own delay.
    // https://github.com/redisson/redisson/issues/2099
    var held = alice.acquire("a");
    for (int i = 0; i < 20; i++) {
      var dead = world.peer("dead" + i);
      var unused = dead.queue("a");
      dead.scheduler.kill();
    }
    var waiting = bob.queue("a");

    world.get(held.releaseAsync());
    world.time.advance(TTL.plusMillis(200));

    assertTrue(waiting.isDone());
  }

  @Test
  void shouldReleaseAllLocksOnCloseWhenOneReleaseGetsNoReply() {
    // Reported for another library: one failed release at shutdown leaves other locks held.
    // https://github.com/awslabs/amazon-dynamodb-lock-client/pull/116
    var stuck = alice.acquire("a");
    alice.acquire("b");
    alice.acquire("c");
    alice.link.plan(transaction -> true, Link.Fault.LOSE_REQUEST);
    var unused = stuck.releaseAsync();
    world.settle();

    world.get(alice.locks.closeAsync());

    var all = world.get(bob.locks.multiLock("a", "b", "c").tryAcquireAsync()).orElseThrow();
    world.time.advance(TTL.multipliedBy(3));
    assertTrue(all.held(), "the release that was tried again has ended another one's hold");
  }

  @Test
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

  @Test
  void shouldSendNoRequestsAfterClose() {
    alice.acquire("a");
    var unused = alice.queue("a");
    var rests = alice.locks.mutex("b").atLeast(Duration.ofMinutes(30)).acquireAsync(LONG);
    world.get(world.get(rests).releaseAsync());
    world.time.advance(TTL);
    world.get(alice.locks.closeAsync());
    alice.link.writes().clear();
    alice.link.reads().clear();

    world.time.advance(Duration.ofHours(1));

    assertEquals(List.of(), alice.link.writes());
    assertEquals(List.of(), alice.link.reads());
  }

  @Test
  void shouldLeakNoWatchesOrTimersAfterClose() {
    // Reported for another library: heartbeats continue after close.
    // https://github.com/tristanls/dynamodb-lock-client/issues/1
    var time = new VirtualScheduler(1);
    var meters = new SimpleMeterRegistry();
    var store = InMemoryStore.open(time, meters);
    for (int i = 0; i < 100; i++) {
      var locks = Locks.on(store, LocksOptions.on(time).random(new SplittableRandom(i)));
      var unused = locks.mutex("a").acquireAsync(LONG);
      var unused2 = locks.mutex("a").acquireAsync(LONG);
      locks.observe("a", new Silent());
      time.advance(TTL);
      assertTrue(meters.get("holdfast.watch.open").gauge().value() > 0, "else this shows nothing");
      var unused3 = locks.closeAsync();
      time.advance(TTL);
    }

    assertEquals(0, meters.get("holdfast.watch.open").gauge().value());
    store.close();
    time.advance(Duration.ofHours(1));
    assertFalse(time.step(), "something goes on");
  }

  private record Silent() implements HolderObserver {
    @Override
    public void onHolder(LockStatus.Holder holder) {}

    @Override
    public void onFree() {}
  }
}
