package io.holdfast.locks;

import static io.holdfast.locks.LockWorld.TTL;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.internal.LeaseKeeper;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** How a client renews its leases on a store that has keep-alives. */
@Tag("G29")
class KeepAliveTest {
  private static final String KEEP_ALIVE = "keepAlive";
  private static final String WRITE = "updateAsync";
  private static final Duration SAFE = ofSeconds(9);

  private final LockWorld world = new LockWorld(7);
  private final LockWorld.Peer alice = world.peer("alice");

  /** Runs until the client has sent a request, and returns how long that took. */
  private Duration untilSent(Queue<Link.Request> requests) {
    Duration start = world.time.elapsed();
    assertTrue(world.time.runUntil(() -> !requests.isEmpty(), TTL));
    return world.time.elapsed().minus(start);
  }

  private int sent(String method) {
    return Collections.frequency(alice.link.writes(), method);
  }

  @Test
  void shouldRenewEveryThirdOfTheTtlWhereNoElectionCanHappen() {
    var hold = alice.acquire("a");

    world.time.advance(TTL.multipliedBy(10));

    assertTrue(hold.held());
    assertEquals(30.0, sent(KEEP_ALIVE), 2);
    assertEquals(0, sent(WRITE));
  }

  @Test
  void shouldRenewATenthOfTheTtlAfterEachReplyOfAClusterAndCountFromTheSending() {
    alice.link.cluster();
    var requests = alice.link.stall(KEEP_ALIVE);
    var hold = alice.acquire("a");
    untilSent(requests);

    world.time.advance(ofMillis(250));
    requests.remove().deliver();

    assertEquals(ofSeconds(1), untilSent(requests));
    assertEquals(SAFE.minusMillis(1250), hold.safeFor());
  }

  @Test
  @Tag("G33")
  void shouldKeepALeaseOfFiveSecondsThroughAnOutageOfThreeAtAnyMoment() {
    alice.link.cluster();
    alice.link.delay(ofMillis(125));
    Lease lease = world.get(alice.leases(options -> options).grantAsync(ofSeconds(5)));
    lease.keepAlive();
    for (int phase = 0; phase < 800; phase += 25) {
      world.time.advance(ofMillis(3000 + phase));
      var waiting = alice.link.stall(KEEP_ALIVE);
      world.time.advance(ofSeconds(3));
      alice.link.unstall(KEEP_ALIVE);
      waiting.forEach(Link.Request::deliver);
      world.settle();

      assertFalse(lease.safeFor().isZero(), "at phase " + phase);
    }
  }

  @Test
  void shouldSendAThirdUnansweredKeepAliveOnlyAfterAThirdOfTheTtl() {
    alice.link.cluster();
    var requests = alice.link.stall(KEEP_ALIVE);
    alice.acquire("a");
    untilSent(requests);

    world.time.advance(ofSeconds(4));
    assertEquals(2, requests.size());

    world.time.advance(ofSeconds(1));
    assertEquals(3, requests.size());
  }

  @Test
  void shouldSendTheKeepAliveThatWasHeldBackAsSoonAsAnAnswerArrives() {
    alice.link.cluster();
    var requests = alice.link.stall(KEEP_ALIVE);
    alice.acquire("a");
    untilSent(requests);
    world.time.advance(ofSeconds(4));

    requests.remove().deliver();
    world.settle();

    assertEquals(2, requests.size());
  }

  @Test
  void shouldRetryAFailedKeepAliveSoon() {
    var requests = alice.link.stall(KEEP_ALIVE);
    alice.acquire("a");
    untilSent(requests);

    requests.remove().timeOut();

    assertTrue(untilSent(requests).toMillis() <= 300);
  }

  @Test
  void shouldRenewAgainBeforeLostRequestsFillTheWindowAndTimeOut() {
    Leases leases = alice.leases(options -> options);
    var requests = alice.link.stall(KEEP_ALIVE);
    Lease kept = world.get(leases.grantAsync(TTL));
    kept.keepAlive();
    for (int i = 0; i < 20; i++) {
      var _ = world.get(leases.grantAsync(TTL)).renewAsync();
    }
    world.settle();
    assertEquals(8, requests.size());
    alice.link.unstall(KEEP_ALIVE);

    world.time.advance(TTL);

    assertFalse(kept.safeFor().isZero());
  }

  @Test
  void shouldRenewManyLeasesWithFewRequests() {
    alice.link.cluster();
    Leases leases = alice.leases(options -> options);
    var granted = new ArrayList<Lease>();
    for (int i = 0; i < LeaseKeeper.MAX_LEASES + 88; i++) {
      Lease lease = world.get(leases.grantAsync(TTL));
      lease.keepAlive();
      granted.add(lease);
      world.time.advance(ofMillis(3));
    }
    alice.link.writes().clear();

    world.time.advance(TTL.multipliedBy(2));

    assertTrue(granted.stream().noneMatch(lease -> lease.safeFor().isZero()));
    assertTrue(sent(KEEP_ALIVE) <= 20 * 4, sent(KEEP_ALIVE) + " requests");
    assertEquals(0, sent(WRITE));
  }

  @Test
  void shouldWriteWhileTheStoreRefusesKeepAlivesAndThenReturnToThem() {
    alice.link.cluster();
    alice.link.failNext(KEEP_ALIVE, new InvalidArgumentException("a node runs 0.12.0"));
    var hold = alice.acquire("a");

    world.time.advance(ofSeconds(30));
    assertEquals(1, sent(KEEP_ALIVE));
    assertEquals(9.0, sent(WRITE), 1);

    world.time.advance(ofSeconds(10));
    alice.link.writes().clear();
    world.time.advance(ofSeconds(10));
    assertEquals(0, sent(WRITE));
    assertTrue(hold.held());
  }

  @Test
  void shouldLoseALeaseWhoseLastKeepAliveTheStoreLacks() {
    var requests = alice.link.stall(KEEP_ALIVE);
    var hold = alice.acquire("a");
    untilSent(requests);
    requests
        .remove()
        .reply()
        .complete(new LeaseKeeper.Result(Long.MAX_VALUE, List.of(), List.of()));
    untilSent(requests);

    requests.remove().deliver();
    world.settle();

    assertEquals(new HoldState.Lost(new LossReason.Forced()), hold.state());
    assertEquals(0, sent(WRITE));
  }
}
