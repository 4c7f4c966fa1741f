package io.holdfast.locks;

import static io.holdfast.locks.LockWorld.TTL;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.IndeterminateException;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.internal.LockLayout.Purpose;
import io.holdfast.locks.internal.protocol.HostLabel;
import io.holdfast.locks.internal.protocol.LeaseRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Guarantees G25 to G29 from the holder's side. */
@Tag("G29")
class LockLossTest {
  // Reported for another library: an outage looks like a stolen lock.
  // https://github.com/awslabs/amazon-dynamodb-lock-client/issues/6

  private final LockWorld world = new LockWorld(2);
  private final LockWorld.Peer alice = world.peer("alice");
  private final LockWorld.Peer bob = world.peer("bob");

  @Test
  void shouldStayHeldWhileRenewalsSucceed() {
    var held = alice.acquire("a");

    world.time.advance(TTL.multipliedBy(50));

    assertTrue(held.held());
    assertEquals(new HoldState.Held(), held.state());
  }

  @Test
  void shouldNotifyTheHolderOfALossBeforeAnotherClientAcquires() {
    // Reported for another library: a late renewal lets two holders overlap.
    // https://github.com/redisson/redisson/issues/5698
    var held = alice.acquire("a");
    var waiting = bob.queue("a");
    var order = new ArrayList<String>();
    held.onLost(reason -> order.add("alice told, held " + held.held()));
    var granted = waiting.thenAccept(next -> order.add("bob granted"));

    alice.link.cut();
    world.get(granted);

    assertEquals(List.of("alice told, held false", "bob granted"), order);
    var lost = assertInstanceOf(HoldState.Lost.class, held.state());
    assertInstanceOf(LossReason.UnreachablePastDeadline.class, lost.reason());
  }

  /**
   * The store received renewals whose replies were lost, so it would keep the lease for a long
   * time.
   */
  @Test
  void shouldWaitForTheSafetyMarginBeforeGrantingALostLock() {
    var held = alice.acquire("a");
    var waiting = bob.queue("a");
    alice.link.loseRenewals();
    world.time.runUntil(() -> !held.held(), TTL);

    world.time.advance(TTL.dividedBy(20));
    assertFalse(waiting.isDone(), "half of the margin has passed");

    assertTrue(world.get(waiting).held());
  }

  @Test
  void shouldDelayTheNextGrantWhenALockIsLostDuringGracefulShutdown() {
    var held = alice.acquire("a");
    var waiting = bob.queue("a");
    alice.link.loseRenewals();
    var drained = alice.locks.drainAsync(TTL.multipliedBy(3));
    world.time.runUntil(() -> !held.held(), TTL);

    world.time.advance(TTL.dividedBy(20));
    assertFalse(waiting.isDone(), "half of the margin has passed");

    assertTrue(world.get(drained).isComplete());
    assertTrue(world.get(waiting).held());
  }

  /** As 'holdfast lock' does once it has ended its command. */
  @Test
  void shouldFreeALostLockImmediatelyWhenTheClientIsClosed() {
    var held = alice.acquire("a");
    var waiting = bob.queue("a");
    alice.link.loseRenewals();
    world.time.runUntil(() -> !held.held(), TTL);

    world.get(alice.locks.closeAsync());
    world.settle();

    assertTrue(waiting.isDone());
  }

  @Test
  void shouldCloseWithoutWaitingForTheStoreAfterALoss() {
    var held = alice.acquire("a");
    alice.link.cut();
    world.time.runUntil(() -> !held.held(), TTL);
    var closed = alice.locks.closeAsync();

    world.settle();

    assertTrue(closed.isDone());
  }

  @Test
  void shouldNotReportALossWhenTheLeaseEndsAfterTheRelease() {
    var held = alice.acquire("a");
    alice.link.cut();
    var released = held.releaseAsync();
    bob.acquire("a");

    alice.link.heal();

    assertEquals(ReleaseOutcome.RELEASED, world.get(released));
  }

  @Test
  void shouldNotReportALossForAHoldReleasedWhileDisconnected() {
    var held = alice.acquire("a");
    alice.link.cut();

    assertEquals(ReleaseOutcome.RELEASED, world.get(held.releaseAsync()));
  }

  @Test
  void shouldReportTheAtRiskStateBeforeTheLostState() {
    // Reported for another library: renewal failures are silent.
    // https://github.com/redisson/redisson/issues/4698
    var held = alice.acquire("a");
    var states = new ArrayList<HoldState>();
    held.onState(states::add);

    alice.link.cut();
    world.time.advance(TTL);

    assertInstanceOf(HoldState.Held.class, states.get(0));
    assertInstanceOf(HoldState.AtRisk.class, states.get(1));
    assertInstanceOf(HoldState.Lost.class, states.get(2));
    assertEquals(3, states.size());
  }

  @Test
  void shouldReturnFromAtRiskToHeldWhenARenewalSucceeds() {
    var held = alice.acquire("a");
    var states = new ArrayList<HoldState>();
    held.onState(states::add);
    alice.link.cut();
    world.time.advance(TTL.multipliedBy(7).dividedBy(10));
    assertInstanceOf(HoldState.AtRisk.class, held.state());

    alice.link.heal();
    world.time.advance(TTL.multipliedBy(3));

    assertTrue(held.held());
    assertEquals(new HoldState.Held(), states.get(states.size() - 1));
  }

  @Test
  void shouldReportNotHeldAfterALongPauseEvenIfTheTimerIsLate() {
    // Reported for another library: a disconnected holder believes that it still holds.
    // https://github.com/apache/curator/issues/727
    var held = alice.acquire("a");
    alice.scheduler.pause();
    world.time.advance(TTL.multipliedBy(3));

    assertFalse(held.held(), "asked while no task of this process can run");
    assertEquals(Duration.ZERO, held.safeFor());
  }

  @Test
  void shouldReduceTheRemainingLeaseTimeAfterAWallClockJump() {
    var held = alice.acquire("a");

    alice.scheduler.wallError(Duration.ofSeconds(2));

    assertTrue(held.held());
    assertEquals(new HoldState.Held(), held.state());
    assertEquals(Duration.ofSeconds(7), held.safeFor());
    world.settle();
    assertEquals(Duration.ofSeconds(9).minusMillis(1), held.safeFor());
  }

  @Test
  void shouldCountSystemSleepTowardsLeaseExpiryWhileDisconnected() {
    var held = alice.acquire("a");
    alice.link.cut();
    alice.scheduler.suspend();
    world.time.advance(Duration.ofSeconds(5));
    alice.scheduler.resume();

    world.time.advance(Duration.ofSeconds(4).minusMillis(1));
    assertTrue(held.held());
    world.settle();
    assertFalse(held.held());
  }

  @Test
  void shouldReportNotHeldUntilRenewalAfterSystemSleepPassesTheDeadline() {
    var held = alice.acquire("a");
    alice.scheduler.suspend();
    world.time.advance(Duration.ofMillis(9500));

    alice.scheduler.resume();
    assertFalse(held.held(), "wall time went on, monotonic time did not");
    assertInstanceOf(HoldState.AtRisk.class, held.state());
    world.settle();

    assertTrue(held.held(), "the renewal arrived, since the store had not ended the lease");
  }

  @Test
  void shouldLoseTheLockWhenSystemSleepOutlastsTheLease() {
    var held = alice.acquire("a");
    var waiting = bob.queue("a");
    alice.scheduler.suspend();
    var next = world.get(waiting);

    alice.scheduler.resume();
    assertFalse(held.held());
    world.settle();

    assertEquals(new HoldState.Lost(new LossReason.Expired()), held.state());
    assertTrue(next.held());
  }

  @Test
  void shouldLoseTheLockEvenIfADelayedRequestRecreatesTheExpiredLease() {
    var held = alice.acquire("a");
    var bucket = world.bucket();
    var lease =
        new LeaseRecord(
            world.get(bucket.keysAsync("lease.*")).items().get(0), "alice", TTL, Purpose.LOCK);
    var waiting = bob.queue("a");
    alice.scheduler.suspend();
    var next = world.get(waiting);
    world.get(bucket.createAsync(lease.key(), lease.value(), lease.options(0, 0)));

    alice.scheduler.resume();
    assertFalse(held.held(), "in doubt, which asks the store");
    world.settle();

    assertEquals(new HoldState.Lost(new LossReason.Expired()), held.state());
    assertTrue(next.held());
    assertTrue(alice.acquire("b").held(), "the next lock has a lease of its own");
  }

  @Test
  void shouldStayLostAfterReconnecting() {
    // Reported for another library: unlock in finally throws after expiry.
    // https://github.com/redisson/redisson/issues/2546
    var held = alice.acquire("a");
    alice.link.cut();
    world.time.advance(TTL);
    alice.link.heal();
    world.time.advance(TTL.multipliedBy(3));

    assertFalse(held.held());
    assertEquals(ReleaseOutcome.LOST, world.get(held.releaseAsync()));
  }

  @Test
  void shouldQueueAgainWhenTheLeaseIsLostWhileWaiting() {
    // Reported for another library: a waiter with an expired lease waits forever.
    // https://github.com/etcd-io/etcd/issues/19597
    var held = alice.acquire("a");
    var waiting = bob.queue("a");
    bob.link.cut();
    world.time.advance(TTL.multipliedBy(2));
    bob.link.heal();
    world.time.advance(TTL);

    world.get(held.releaseAsync());

    assertTrue(world.get(waiting).held());
  }

  @Test
  void shouldRevokeTheLeaseAfterItsLocalDeadlinePasses() {
    // Reported for another library: the server keeps a lock that the client considers lost.
    // https://github.com/hashicorp/consul/issues/2371
    var held = alice.acquire("a");
    var waiting = bob.queue("a");
    alice.link.cut();
    world.time.advance(TTL.multipliedBy(91).dividedBy(100));
    assertFalse(held.held());
    alice.link.heal();

    assertTrue(world.get(waiting).held());
  }

  @Test
  void shouldLoseTheLockWhenEvicted() {
    // Reported for another library: a lock cannot be released by name.
    // https://github.com/lukas-krecan/ShedLock/issues/1339
    var held = alice.acquire("a");
    var waiting = bob.ask("a");
    world.time.advance(TTL);
    var holder = world.get(bob.locks.statusAsync("a")).holder().orElseThrow();

    assertTrue(world.get(bob.locks.evictAsync("a", holder)));

    assertTrue(world.get(waiting).held());
    world.settle();
    var byBob = new LossReason.Forced("bob on " + HostLabel.HERE);
    assertEquals(new HoldState.Lost(byBob), held.state());
    assertFalse(world.get(bob.locks.evictAsync("a", holder)), "that holder is gone");
  }

  /** Its watch has not started yet. */
  @Test
  void shouldReportAnEvictionThatImmediatelyFollowsTheGrant() {
    var held = alice.acquire("a");
    var holder = world.get(bob.locks.statusAsync("a")).holder().orElseThrow();
    world.get(bob.locks.evictAsync("a", holder));

    world.time.advance(TTL.dividedBy(2));

    var byBob = new LossReason.Forced("bob on " + HostLabel.HERE);
    assertEquals(new HoldState.Lost(byBob), held.state());
  }

  /** One turn for each hold, and the lease is renewed meanwhile. */
  @Test
  void shouldDetectThatTheLockKeyWasDeleted() {
    var kept = alice.acquire("a");
    var deleted = alice.acquire("b");
    world.get(world.bucket().deleteAsync("lock.b"));
    bob.acquire("b");

    world.time.advance(TTL);

    assertTrue(kept.held());
    assertEquals(new HoldState.Lost(new LossReason.TakenOver("bob")), deleted.state());
  }

  @Test
  void shouldReportAnIndeterminateEvictionWhenTheReplyIsLost() {
    alice.acquire("a");
    var holder = world.get(bob.locks.statusAsync("a")).holder().orElseThrow();
    bob.link.plan(transaction -> true, Link.Fault.LOSE_ANSWER);
    var evicted = bob.locks.evictAsync("a", holder);
    world.settle();
    bob.link.cut();

    var unknown = assertThrows(CompletionException.class, () -> world.get(evicted));

    assertInstanceOf(IndeterminateException.class, unknown.getCause());
  }

  @Test
  void shouldLoseEveryLockWhenTheLeaseKeyIsDeleted() {
    var held = alice.acquire("a");
    var lease =
        world.get(bob.locks.statusAsync("a")).holder().flatMap(LockStatus.Holder::lease).get();

    world.get(world.bucket().deleteAsync(lease.key()));
    world.time.advance(TTL);

    assertEquals(new HoldState.Lost(new LossReason.Forced()), held.state());
  }

  @Test
  void shouldLoseTheLockAndRecreateTheBucketWhenItIsDeleted() {
    var held = alice.acquire("a");
    world.get(world.store.deleteBucketAsync("locks"));
    world.time.advance(TTL);
    assertEquals(new HoldState.Lost(new LossReason.Forced()), held.state());

    var next = alice.acquire("a");

    assertTrue(next.token().isAfter(held.token()));
  }

  @Test
  void shouldLoseTheLockToAHolderInARecreatedBucketWithLowerRevisions() {
    for (int i = 0; i < 5; i++) {
      world.get(alice.acquire("a").releaseAsync());
    }
    var held = alice.acquire("a");
    alice.link.loseRenewals();
    world.get(world.store.deleteBucketAsync("locks"));

    var next = bob.acquire("a");
    assertTrue(next.token().revision() < held.token().revision(), "else this shows nothing");
    world.time.advance(TTL.dividedBy(2));

    assertEquals(new HoldState.Lost(new LossReason.TakenOver("bob")), held.state());
  }

  @Test
  void shouldCallTheNextListenerWhenOneThrowsAnError() {
    var held = alice.acquire("a");
    var told = new ArrayList<LossReason>();
    held.onLost(reason -> {
      throw new AssertionError("thrown on purpose");
    });
    held.onLost(told::add);

    alice.link.cut();
    world.time.advance(TTL);

    assertEquals(1, told.size());
  }

  @Test
  void shouldRenewImmediatelyWhenTheHolderRequiresMoreLeaseTime() {
    var held = alice.acquire("a");
    world.time.advance(Duration.ofSeconds(3));

    world.get(held.ensureHeldForAsync(TTL.multipliedBy(45).dividedBy(100)));

    assertTrue(held.safeFor().compareTo(TTL.multipliedBy(45).dividedBy(100)) >= 0);
    assertThrows(InvalidArgumentException.class, () -> held.ensureHeldForAsync(TTL));
  }

  @Test
  void shouldFailAPendingLeaseExtensionWhenTheLockIsReleased() {
    var held = alice.acquire("a");
    alice.link.cut();
    world.time.advance(TTL.dividedBy(2));
    var ensured = held.ensureHeldForAsync(TTL.multipliedBy(45).dividedBy(100));
    world.settle();
    assertFalse(ensured.isDone(), "no renewal has confirmed it");

    var _ = held.releaseAsync();
    world.settle();

    var failure = assertThrows(CompletionException.class, ensured::join);
    var lost = assertInstanceOf(LockLostException.class, failure.getCause());
    assertEquals(new HoldState.Released(), lost.state());
  }

  @Test
  void shouldDescribeTheHoldStateInLockLostException() {
    var held = alice.acquire("a");
    var atRisk = new LockLostException("a", held.token(), new HoldState.AtRisk(Duration.ZERO));
    var released = new LockLostException("a", held.token(), new HoldState.Released());

    assertTrue(String.valueOf(atRisk.getMessage()).endsWith("no renewal has confirmed it in time"));
    assertTrue(String.valueOf(released.getMessage()).endsWith("released by its holder"));
  }

  @Test
  void shouldReportTheSafeHoldDeadlineAsWallClockTime() {
    var held = alice.acquire("a");
    var until = held.safeUntil();
    assertEquals(alice.scheduler.clock().wallTime().plus(held.safeFor()), until);

    world.time.advance(TTL.multipliedBy(2));
    assertTrue(held.safeUntil().isAfter(until), "renewals move it on");

    world.get(held.releaseAsync());
    assertEquals(alice.scheduler.clock().wallTime(), held.safeUntil());
  }

  @Test
  void shouldCapATimeoutAtTheRemainingSafeHoldTime() {
    var held = alice.acquire("a");
    alice.link.cut();
    world.time.advance(TTL.dividedBy(2));
    var left = held.safeFor();

    assertEquals(Duration.ofMillis(left.toMillis()), held.limitTimeout(Duration.ofMinutes(1)));
    assertEquals(Duration.ofMillis(3), held.limitTimeout(Duration.ofMillis(3)));
    assertThrows(InvalidArgumentException.class, () -> held.limitTimeout(Duration.ZERO));

    world.time.advance(left.minusNanos(999_999));
    assertTrue(held.held());
    assertThrows(
        LockLostException.class,
        () -> held.limitTimeout(TTL),
        "zero would be taken for 'without limit'");
  }

  @Test
  void shouldRecordHowALockWasLost() {
    var held = alice.acquire("a");
    var found = new ArrayList<Optional<LossRecord>>();
    held.onLost(reason -> found.add(held.loss()));
    assertEquals(Optional.empty(), held.loss());
    alice.link.cut();

    world.time.advance(TTL);

    var loss = held.loss().orElseThrow();
    assertEquals(List.of(held.loss()), found, "there when the listener is told");
    assertEquals(TTL.multipliedBy(9).dividedBy(10), loss.sinceRenewal());
    assertEquals(TTL.dividedBy(10), loss.margin());
    assertEquals(Duration.ZERO, loss.delay());
    assertEquals(loss.margin(), loss.handOver());
    assertTrue(
        loss.toString()
            .endsWith(
                "(last renewal 9 s ago, noticed 0 s after the deadline; another client may hold it in 1 s)"),
        loss.toString());
  }

  /** Its lease is still alive, which proves nothing about the lock. */
  @Test
  void shouldRecordNoHandOverDelayForAnEvictedLock() {
    var held = alice.acquire("a");
    world.time.advance(TTL);

    var holder = world.get(alice.locks.statusAsync("a")).holder().orElseThrow();
    assertTrue(world.get(alice.locks.evictAsync("a", holder)));
    world.time.advance(TTL);

    var loss = held.loss().orElseThrow();
    assertEquals(Duration.ZERO, loss.handOver());
    assertTrue(loss.margin().compareTo(TTL.dividedBy(2)) > 0, loss.toString());
  }

  @Test
  void shouldRecordThatAPausedHolderNoticedItsLossLate() {
    var held = alice.acquire("a");
    alice.scheduler.pause();
    world.time.advance(TTL.multipliedBy(2));
    alice.scheduler.resume();
    world.settle();

    var loss = held.loss().orElseThrow();
    assertEquals(Duration.ZERO, loss.margin());
    assertTrue(loss.delay().compareTo(TTL.multipliedBy(9).dividedBy(10)) > 0, loss.toString());
  }

  @Test
  void shouldFailAPendingLeaseExtensionWhenTheLockIsLost() {
    var held = alice.acquire("a");
    alice.link.cut();
    world.time.advance(TTL.dividedBy(2));
    var ensured = held.ensureHeldForAsync(TTL.multipliedBy(45).dividedBy(100));

    var failure = assertThrows(CompletionException.class, () -> world.get(ensured));

    assertInstanceOf(LockLostException.class, failure.getCause());
  }

  @Test
  @Tag("extended")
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
}
