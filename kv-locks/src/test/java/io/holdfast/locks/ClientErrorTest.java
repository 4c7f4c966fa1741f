package io.holdfast.locks;

import static io.holdfast.locks.LockWorld.LONG;
import static io.holdfast.locks.LockWorld.TTL;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.IndeterminateException;
import io.holdfast.kv.time.Scheduler;
import io.holdfast.locks.internal.hold.ClosingClient;
import io.holdfast.locks.internal.hold.HeldLock;
import io.holdfast.simulation.support.ForwardingScheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A client meets errors of its own JVM, such as a full heap, at chosen moments. */
class ClientErrorTest {
  private final LockWorld world = new LockWorld(5);
  private final LockWorld.Peer bob = world.peer("bob");
  private final Link link = new Link(world.store, world.time);
  private final FaultyScheduler jvm = new FaultyScheduler(world.time.client("alice"));
  private final Locks alice =
      Locks.on(link.store(), LocksOptions.on(jvm).leaseTtl(TTL).random(new SplittableRandom(55)));

  private MutexHandle acquire(String name) {
    var held = world.get(alice.mutex(name).acquireAsync(LONG));
    world.settle();
    return held;
  }

  /** Makes a call fail with an error, and waits until the client has restarted. */
  private void restart() {
    jvm.failNextTask();
    assertThrows(FaultyScheduler.SimulatedError.class, () -> alice.statusAsync("other"));
    assertTrue(alice.storeFailure().isPresent());
    assertTrue(world.time.runUntil(() -> alice.storeFailure().isEmpty(), TTL));
    world.settle();
  }

  @Test
  void shouldGiveTheHolderTheSafetyMarginToStopAfterARestart() {
    var held = acquire("a");
    var waiting = bob.queue("a");
    var told = held.lost().thenApply(reason -> world.time.elapsed());
    var granted = waiting.thenApply(next -> world.time.elapsed());

    restart();

    assertInstanceOf(LossReason.Forced.class, world.get(held.lost()));
    assertEquals(TTL.dividedBy(10), world.get(granted).minus(world.get(told)));
    assertTrue(acquire("b").held());
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void shouldKeepTheSafetyMarginIfASecondErrorInterruptsTheRestart(int failingTask) {
    var held = acquire("a");
    held.onState(state -> {});
    var granted = bob.queue("a").thenApply(next -> world.time.elapsed());
    jvm.failNextTask();
    assertThrows(FaultyScheduler.SimulatedError.class, () -> alice.statusAsync("other"));

    jvm.failTask(failingTask);

    assertTrue(world.time.runUntil(() -> !held.held(), TTL));
    Duration lost = world.time.elapsed();
    Duration margin = world.get(granted).minus(lost);
    assertTrue(margin.compareTo(TTL.dividedBy(10)) >= 0, "granted after " + margin);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldLeaveTheLeaseToExpireAfterARestartIfAskedTo(boolean closes) {
    ((ClosingClient) alice).expireAfterErrors();
    var held = acquire("a");
    var granted = bob.queue("a").thenApply(next -> world.time.elapsed());
    Duration promised = world.time.elapsed().plus(held.safeFor());

    restart();
    if (closes) {
      assertTrue(world.time.runUntil(alice.closeAsync()::isDone, ofMillis(10)));
    }

    assertTrue(world.get(granted).compareTo(promised) > 0, "granted at " + granted.join());
    assertTrue(granted.join().compareTo(TTL.plusSeconds(1)) < 0, "granted at " + granted.join());
  }

  @Test
  void shouldDeleteALeaseWithOnlyWaitersAfterARestartEvenIfOthersExpire() {
    ((ClosingClient) alice).expireAfterErrors();
    bob.acquire("a");
    var _ = alice.mutex("a").acquireAsync(LONG);
    world.settle();

    restart();
    world.time.advance(TTL.dividedBy(10));

    assertEquals(List.of(), world.keys("queue.>"));
  }

  @Test
  void shouldCompleteAnUnansweredReleaseAtARestart() {
    var held = acquire("a");
    link.stall("commitAsync");
    var _ = held.releaseAsync();
    world.settle();

    restart();

    assertEquals(ReleaseOutcome.RELEASED, held.releaseAsync().getNow(null));
  }

  @Test
  void shouldCloseAfterARestartDuringTheCreationOfALease() {
    link.stall("createAsync");
    var asked = alice.mutex("a").acquireAsync(LONG);
    world.settle();

    restart();
    var closed = alice.closeAsync();
    world.settle();

    assertInstanceOf(IndeterminateException.class, world.failure(asked));
    assertTrue(closed.isDone());
  }

  @Test
  void shouldFreeTheLockWhenAnErrorInterruptsItsRelease() {
    var held = acquire("a");
    var waiting = bob.queue("a");

    jvm.failNextClockRead();
    assertThrows(FaultyScheduler.SimulatedError.class, held::releaseAsync);

    assertTrue(world.time.runUntil(waiting::isDone, TTL));
    assertFalse(held.held());
  }

  @Test
  void shouldRenewInTimeAfterTheTimersWereLost() {
    world.time.advance(ofSeconds(100));
    var held = acquire("a");

    jvm.loseTimers();
    world.time.advance(ofMillis(5500));

    assertTrue(held.safeFor().compareTo(ofSeconds(7)) > 0, "safe for " + held.safeFor());
  }

  @Test
  void shouldReportRiskAndLossAfterTheTimersWereLost() {
    var held = acquire("a");
    var states = new ArrayList<Class<?>>();
    held.onState(state -> states.add(state.getClass()));
    link.cut();

    jvm.loseTimers();
    world.time.advance(ofMillis(7500));
    assertEquals(List.of(HoldState.Held.class, HoldState.AtRisk.class), states);
    jvm.loseTimers();
    world.time.advance(ofSeconds(3));

    assertEquals(
        List.of(HoldState.Held.class, HoldState.AtRisk.class, HoldState.Lost.class), states);
  }

  @Test
  void shouldReportTheEndOfTheMaximumTimeAtTheReleaseAfterItsTimerWasLost() {
    var held = world.get(alice.mutex("a").atMost(ofSeconds(1)).acquireAsync(LONG));
    world.settle();
    jvm.loseTimers();
    world.time.advance(ofSeconds(1));

    assertEquals(ReleaseOutcome.LOST, world.get(held.releaseAsync()));
    world.settle();

    assertInstanceOf(LossReason.TimeUp.class, held.lost().toCompletableFuture().getNow(null));
    assertEquals(List.of(), world.keys("lock.>"));
  }

  @Test
  void shouldLeaveNoTimerOrWatchAfterClose() {
    bob.acquire("busy");
    var _ = alice.mutex("busy").acquireAsync(LONG);
    var held = (HeldLock) world.get(alice.mutex("a").atMost(LONG).acquireAsync(LONG));
    world.get(held.restartMaximumAsync(LONG));
    world.time.advance(TTL.plusSeconds(1));
    world.get(held.releaseAsync());
    acquire("b");

    world.get(alice.closeAsync());
    world.settle();

    assertEquals(0, link.openWatches());
    assertEquals(0, jvm.timers.size());
  }

  /** Fails on request, and keeps its pending timers. Periodic timers never fail. */
  private static final class FaultyScheduler extends ForwardingScheduler {
    private static final class SimulatedError extends VirtualMachineError {
      private static final long serialVersionUID = 1;
    }

    private final Scheduler real;
    private final Set<Cancellation> timers = new HashSet<>();
    private int tasksUntilFailure;
    private boolean clockFails;

    FaultyScheduler(Scheduler real) {
      super(real);
      this.real = real;
    }

    void failNextTask() {
      failTask(1);
    }

    void failTask(int number) {
      tasksUntilFailure = number;
    }

    void failNextClockRead() {
      clockFails = true;
    }

    void loseTimers() {
      timers.forEach(Cancellation::cancel);
      timers.clear();
    }

    @Override
    public void execute(Runnable task) {
      if (tasksUntilFailure > 0 && --tasksUntilFailure == 0) {
        throw new SimulatedError();
      }
      real.execute(task);
    }

    @Override
    public Cancellation schedule(Duration delay, Runnable task) {
      var timer = new Cancellation[1];
      timer[0] =
          real.schedule(
              delay,
              () -> {
                timers.remove(timer[0]);
                task.run();
              });
      timers.add(timer[0]);
      return () -> {
        timers.remove(timer[0]);
        timer[0].cancel();
      };
    }

    @Override
    public Cancellation repeat(Duration period, Runnable task) {
      return real.repeat(period, task);
    }

    @Override
    public long nanos() {
      if (clockFails) {
        clockFails = false;
        throw new SimulatedError();
      }
      return real.clock().nanos();
    }
  }
}
