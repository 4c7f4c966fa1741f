package io.holdfast.locks;

import static io.holdfast.locks.LockWorld.TTL;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** What an application sees of the lease behind its locks. */
class LeaseStatusTest {
  private final LockWorld world = new LockWorld(5);
  private final LockWorld.Peer alice = world.peer("alice");

  @Test
  void shouldReportNoLeaseBeforeTheFirstAcquire() {
    assertEquals(Optional.empty(), alice.locks.lease());
  }

  @Test
  void shouldShareOneLeaseAmongAllLocksOfAClient() {
    alice.acquire("a");
    var first = alice.locks.lease().orElseThrow();
    alice.acquire("b");
    var second = alice.locks.lease().orElseThrow();

    assertEquals(new HoldState.Held(), first.state());
    assertEquals(first.lease(), second.lease());
    assertEquals(
        Optional.of(first.lease()),
        world.get(alice.locks.statusAsync("b")).holder().flatMap(h -> h.lease()));
    assertTrue(
        first.safeFor().compareTo(TTL.dividedBy(2)) > 0 && first.safeFor().compareTo(TTL) < 0);
  }

  @Test
  void shouldReportAnExpiredLeaseAsLostEvenIfTheTimerIsLate() {
    alice.acquire("a");
    alice.scheduler.pause();
    world.time.advance(TTL.multipliedBy(3));

    var lost = alice.locks.lease().orElseThrow();

    assertInstanceOf(HoldState.Lost.class, lost.state());
    assertEquals(Duration.ZERO, lost.safeFor());
  }

  @Test
  void shouldNotifyListenersOfEachStateChangeAcrossLeases() {
    var states = new ArrayList<HoldState>();
    alice.locks.onLease(state -> {
      states.add(state);
      throw new IllegalStateException("a listener that fails is told of what follows");
    });
    alice.acquire("a");
    var first = alice.locks.lease().orElseThrow().lease();

    alice.link.cut();
    world.time.advance(TTL);
    alice.link.heal();
    alice.acquire("b");
    assertNotEquals(first, alice.locks.lease().orElseThrow().lease());
    world.get(alice.locks.closeAsync());
    world.settle();

    assertEquals(
        List.of("Held", "AtRisk", "Lost", "Held", "Released"),
        states.stream().map(state -> state.getClass().getSimpleName()).toList());
    assertEquals(new HoldState.Released(), alice.locks.lease().orElseThrow().state());
  }

  @Test
  void shouldNotifyALateListenerOfTheCurrentState() {
    alice.acquire("a");
    var states = new ArrayList<HoldState>();

    alice.locks.onLease(states::add);
    world.settle();

    assertEquals(List.of(new HoldState.Held()), states);
  }
}
