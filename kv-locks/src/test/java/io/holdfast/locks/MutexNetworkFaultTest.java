package io.holdfast.locks;

import static io.holdfast.locks.LockWorld.LONG;
import static io.holdfast.locks.LockWorld.TTL;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.Capabilities.TtlPrecision;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.simulation.FaultPlan;
import io.holdfast.simulation.SimulatedClient;
import io.holdfast.simulation.SimulatedWorld;
import io.holdfast.simulation.support.VirtualTime;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests the hand-over of a mutex on a slow or interrupted network. */
class MutexNetworkFaultTest {
  private final SimulatedWorld world = SimulatedWorld.of(12);

  private Locks locks(SimulatedClient process, KeyValueStore store) {
    return Locks.on(
        store, LocksOptions.on(process.scheduler()).leaseTtl(TTL).random(world.randomForScript()));
  }

  private <T> T get(CompletionStage<T> stage) {
    return VirtualTime.await(world.time(), stage, LONG);
  }

  /** On plain NATS each lock is renewed separately, so the two requests can overtake each other. */
  @ParameterizedTest
  @EnumSource(names = {"NONE", "SECONDS"})
  void shouldReleaseALockWhileItsRenewalIsInFlight(TtlPrecision ttl) {
    // Reported for another library: a renewal outlives the unlock and keeps the lock.
    // https://github.com/redisson/redisson/issues/7272
    world.faults(FaultPlan.HARSH.withoutLosses());
    var holder = world.client("holder");
    var next = world.client("next");
    var held = locks(holder, holder.plainStore(ttl)).mutex("a");
    var wanted = locks(next, next.plainStore(ttl)).mutex("a");
    for (int i = 0; i < 400; i++) {
      var first = get(held.acquireAsync(LONG));
      world.time().advance(Duration.ofMillis(10L * i));
      get(first.releaseAsync());

      var second = get(wanted.tryAcquireAsync());

      assertTrue(second.isPresent(), "still taken after " + 10 * i + " ms and a release");
      get(second.get().releaseAsync());
    }
  }

  @Test
  void shouldNoticeAGrantMadeWhileDisconnected() {
    // Reported for another library: a release notification is lost.
    // https://github.com/redisson/redisson/issues/3730
    var holder = world.client("holder");
    var away = world.client("away");
    var held = get(locks(holder, holder.store()).mutex("a").acquireAsync(LONG));
    var waiting = locks(away, away.store()).mutex("a").acquireAsync(LONG);
    world.time().advance(Duration.ofSeconds(1));
    away.disconnect();
    get(held.releaseAsync());
    world.time().advance(Duration.ofSeconds(2));

    away.reconnect();
    world.time().advance(Duration.ofSeconds(1));

    assertTrue(waiting.isDone());
  }
}
