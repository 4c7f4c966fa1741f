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

/** Tests that a closed lock client leaves no locks, requests, watches or timers behind. */
@Tag("extended")
class LocksCloseTest {
  private final LockWorld world = new LockWorld(12);
  private final LockWorld.Peer alice = world.peer("alice");
  private final LockWorld.Peer bob = world.peer("bob");

  @Test
  void shouldReleaseAllLocksOnCloseWhenOneReleaseGetsNoReply() {
    // Reported for another library: one failed release at shutdown leaves other locks held.
    // https://github.com/awslabs/amazon-dynamodb-lock-client/pull/116
    var stuck = alice.acquire("a");
    alice.acquire("b");
    alice.acquire("c");
    alice.link.plan(transaction -> true, Link.Fault.LOSE_REQUEST);
    var _ = stuck.releaseAsync();
    world.settle();

    world.get(alice.locks.closeAsync());

    var all = world.get(bob.locks.multiLock("a", "b", "c").tryAcquireAsync()).orElseThrow();
    world.time.advance(TTL.multipliedBy(3));
    assertTrue(all.held(), "the release that was tried again has ended another one's hold");
  }

  @Test
  void shouldSendNoRequestsAfterClose() {
    alice.acquire("a");
    var _ = alice.queue("a");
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
      var _ = locks.mutex("a").acquireAsync(LONG);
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
