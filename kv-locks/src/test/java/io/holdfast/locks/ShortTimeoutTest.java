package io.holdfast.locks;

import static io.holdfast.locks.LockWorld.LONG;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.Capabilities.TtlPrecision;
import io.holdfast.kv.UnavailableException;
import io.holdfast.simulation.FaultPlan;
import io.holdfast.simulation.SimulatedClient;
import io.holdfast.simulation.SimulatedWorld;
import io.holdfast.simulation.support.VirtualTime;
import io.holdfast.testkit.Eventually;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Timeouts that are shorter than a round trip to the store. */
class ShortTimeoutTest {
  private static final Duration SHORT = Duration.ofNanos(1);

  private final SimulatedWorld world = SimulatedWorld.of(1);
  private final SimulatedClient client = world.client("client");
  private final Locks locks = Locks.on(client.store(), LocksOptions.on(client.scheduler()));

  ShortTimeoutTest() {
    // Delays only.
    world.faults(FaultPlan.HARSH.scaledBy(0));
  }

  @ParameterizedTest
  @EnumSource
  void shouldGrantAFreeLock(Recipe recipe) {
    assertTrue(get(recipe.tryAcquire(locks, SHORT)).isPresent());
  }

  @ParameterizedTest
  @EnumSource
  void shouldReturnEmptyPromptlyWhenTheLockIsHeld(Recipe recipe) {
    var release = get(recipe.blocker().tryAcquire(locks, LONG)).orElseThrow();

    var attempt = recipe.tryAcquire(locks, SHORT);
    world.time().advance(Duration.ofMillis(500));

    assertTrue(attempt.isDone() && attempt.join().isEmpty());
    release.run();
    world.time().advance(Duration.ofMillis(500));
    assertTrue(get(recipe.tryAcquire(locks, SHORT)).isPresent());
  }

  @ParameterizedTest
  @EnumSource
  void shouldReportAnUnreachableStoreWithinThreeSeconds(Recipe recipe) {
    var silent = new LockWorld(1);
    var peer = silent.peer("cut off");
    peer.link.cut();

    var attempt = recipe.tryAcquire(peer.locks, SHORT);
    silent.time.advance(Duration.ofMillis(3_001));

    assertTrue(attempt.isDone());
    assertInstanceOf(
        UnavailableException.class,
        assertThrows(CompletionException.class, attempt::join).getCause());
  }

  @ParameterizedTest
  @EnumSource
  void shouldReturnEmptyToABurstOfCallersWhenTheLockIsHeld(Recipe recipe) {
    assertTrue(get(recipe.blocker().tryAcquire(locks, LONG)).isPresent());

    var burst = Stream.generate(() -> recipe.tryAcquire(locks, SHORT)).limit(3_000).toList();

    burst.forEach(attempt -> assertTrue(get(attempt).isEmpty()));
  }

  @ParameterizedTest
  @EnumSource
  void shouldTryToAcquireOnceWhenTheTimeoutIsZeroOrNegative(Recipe recipe) {
    for (Duration left : List.of(Duration.ZERO, Duration.ofSeconds(Long.MIN_VALUE))) {
      var release = get(recipe.blocker().tryAcquire(locks, left)).orElseThrow();
      assertTrue(get(recipe.tryAcquire(locks, left)).isEmpty());
      release.run();
      world.time().advance(Duration.ofMillis(500));
    }
  }

  @ParameterizedTest
  @EnumSource
  void shouldFailAZeroTimeoutAcquireWithinThreeSecondsWhenDisconnected(Recipe recipe) {
    var silent = new LockWorld(1);
    var peer = silent.peer("cut off");
    peer.link.cut();

    var attempt = recipe.tryAcquire(peer.locks, Duration.ZERO);
    silent.time.advance(Duration.ofMillis(3_001));

    assertTrue(attempt.isDone());
    assertInstanceOf(
        UnavailableException.class,
        assertThrows(CompletionException.class, attempt::join).getCause());
  }

  @Test
  void shouldTimeOutWithoutQueueingWhenTheTimeoutIsNegative() {
    var quiet = new LockWorld(1);
    var peer = quiet.peer("peer");
    quiet.get(peer.locks.mutex("a").acquireAsync(Duration.ZERO));
    long revision = quiet.lastRevision();

    var late = peer.locks.mutex("a").acquireAsync(Duration.ofMillis(-1));

    var error = assertThrows(CompletionException.class, () -> quiet.get(late)).getCause();
    assertTrue(assertInstanceOf(LockTimeoutException.class, error).isBusy());
    assertEquals(revision, quiet.lastRevision());
  }

  @Test
  void shouldCheckALatchOnceWhenTheTimeoutIsZeroOrNegative() {
    var latch = locks.latch("a", 1);
    assertFalse(get(latch.awaitAsync(Duration.ZERO)));
    get(latch.countDownAsync());
    assertTrue(get(latch.awaitAsync(Duration.ofMillis(-1))));
  }

  @Test
  void shouldTripABarrierWhenTheLastPartyHasAShortTimeout() {
    var other = world.client("other");
    var first =
        Locks.on(other.store(), LocksOptions.on(other.scheduler()))
            .cyclicBarrier("a", 2)
            .awaitAsync(LONG);
    world.time().advance(Duration.ofSeconds(1));

    assertEquals(1, get(locks.cyclicBarrier("a", 2).awaitAsync(SHORT)));
    assertEquals(0, get(first));
  }

  @Test
  void shouldBreakABarrierWhenAPartysShortTimeoutExpires() {
    var other = world.client("other");
    var first =
        Locks.on(other.store(), LocksOptions.on(other.scheduler()))
            .cyclicBarrier("a", 3)
            .awaitAsync(LONG);
    world.time().advance(Duration.ofSeconds(1));

    var second = locks.cyclicBarrier("a", 3).awaitAsync(SHORT);
    world.time().advance(Duration.ofSeconds(2));

    for (var call : List.of(first, second)) {
      assertTrue(call.isDone());
      assertInstanceOf(
          BarrierBrokenException.class,
          assertThrows(CompletionException.class, call::join).getCause());
    }
  }

  @Test
  void shouldReportWhetherALatchIsOpen() {
    var latch = locks.latch("a", 1);
    assertFalse(get(latch.awaitAsync(SHORT)));
    get(latch.countDownAsync());
    assertTrue(get(latch.awaitAsync(SHORT)));
  }

  @Test
  void shouldTryAcquireWithAShortTimeoutOnPlainNats() {
    var mutex =
        Locks.on(client.plainStore(TtlPrecision.NONE), LocksOptions.on(client.scheduler()))
            .mutex("a");

    var held = get(mutex.tryAcquireAsync(SHORT)).orElseThrow();
    assertTrue(get(mutex.tryAcquireAsync(SHORT)).isEmpty());
    get(held.releaseAsync());
    world.time().advance(Duration.ofSeconds(1));
    assertTrue(get(mutex.tryAcquireAsync(SHORT)).isPresent());
  }

  @Test
  void shouldOutlastAFailoverInTryLockWithoutArguments() throws Exception {
    var failing = new LockWorld(1);
    var peer = failing.peer("peer");
    peer.acquire("creates the lease");
    peer.link.cut();
    var locked = new FutureTask<Boolean>(peer.locks.mutex("a").asLock()::tryLock);
    var thread = new Thread(locked);

    thread.start();
    Eventually.until(LONG, "the thread waits", () -> thread.getState() == Thread.State.WAITING);
    failing.time.advance(Duration.ofSeconds(4));
    peer.link.heal();
    failing.time.advance(Duration.ofSeconds(6));

    assertTrue(locked.get());
  }

  private <T> T get(CompletionStage<T> stage) {
    return VirtualTime.await(world.time(), stage, LONG);
  }

  @ParameterizedTest
  @EnumSource
  void shouldLeaveNoTicketAfterATimeout(Recipe recipe) {
    var near = new LockWorld(1);
    var rival = near.peer("rival");
    rival.link.delay(Duration.ofMillis(20));
    var release = near.get(recipe.blocker().tryAcquire(near.peer("holder").locks, LONG));

    assertTrue(near.get(recipe.tryAcquire(rival.locks, Duration.ofSeconds(1))).isEmpty());
    release.orElseThrow().run();
    near.settle();

    assertTrue(near.get(recipe.tryAcquire(near.peer("next").locks, Duration.ZERO)).isPresent());
  }

  @Test
  void shouldWaitOnlyBrieflyForTheRemovalOfATicket() {
    var slow = new LockWorld(1);
    slow.peer("holder").acquire("a");
    var rival = slow.peer("rival");
    var attempt = Recipe.MUTEX.tryAcquire(rival.locks, Duration.ofSeconds(1));
    slow.time.advance(Duration.ofMillis(900));
    rival.link.stall("commitAsync");

    slow.time.advance(Duration.ofMillis(201));

    assertTrue(attempt.isDone() && attempt.join().isEmpty());
  }
}
