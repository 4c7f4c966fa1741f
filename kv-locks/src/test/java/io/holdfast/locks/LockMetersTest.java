package io.holdfast.locks;

import static io.holdfast.locks.LockWorld.LONG;
import static io.holdfast.locks.LockWorld.TTL;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.LongTaskTimer;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.cumulative.CumulativeCounter;
import io.micrometer.core.instrument.cumulative.CumulativeTimer;
import io.micrometer.core.instrument.distribution.DistributionStatisticConfig;
import io.micrometer.core.instrument.distribution.pause.PauseDetector;
import io.micrometer.core.instrument.internal.DefaultLongTaskTimer;
import io.micrometer.core.instrument.noop.NoopTimer;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.SplittableRandom;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class LockMetersTest {
  private final SimpleMeterRegistry registry = new SimpleMeterRegistry();
  private final LockWorld world = new LockWorld(7);
  private final Link link = new Link(world.store, world.time);
  private final Locks locks =
      Locks.on(
          link.store(),
          LocksOptions.on(world.time.client("metered"))
              .leaseTtl(TTL)
              .random(new SplittableRandom(70))
              .meters(registry));

  @Test
  void shouldReportZeroBeforeTheFirstAcquire() {
    assertEquals(0, acquired("granted").count());
    assertEquals(0, acquired("timed_out").count());
    assertEquals(0, active("holdfast.lock.held"));
    assertEquals(0, active("holdfast.lock.waiters"));
    assertEquals(0, counter("holdfast.lease.lost", "unreachable"));
    assertEquals(0, registry.get("holdfast.lease.renewal.late").counter().count());
  }

  @Test
  void shouldRecordMetricsForAnAcquireAndRelease() {
    var held = world.get(locks.mutex("a").acquireAsync(TTL));
    assertEquals(1, active("holdfast.lock.held"));
    world.time.advance(TTL);
    assertTrue(
        registry.get("holdfast.lease.renewal").tag("outcome", "confirmed").timer().count() > 1);

    world.get(held.releaseAsync());

    assertEquals(1, acquired("granted").count());
    assertEquals(0, active("holdfast.lock.held"));
    assertEquals(0, active("holdfast.lock.waiters"));
    assertEquals(1, registry.get("holdfast.lock.duration").timer().count());
  }

  @Test
  void shouldRecordTheHoldDurationOnceWhenAnExpiredLockIsReleased() {
    var held = world.get(locks.mutex("a").atMost(TTL).acquireAsync(TTL));
    world.time.advance(TTL);
    assertFalse(held.held());

    world.get(held.releaseAsync());
    world.settle();

    assertEquals(1, registry.get("holdfast.lock.duration").timer().count());
  }

  @Test
  void shouldPassNoNegativeDurationWhenALostLockIsReleased() {
    var amounts = new ArrayList<Long>();
    var recording =
        new SimpleMeterRegistry() {
          @Override
          protected Timer newTimer(
              Meter.Id id, DistributionStatisticConfig config, PauseDetector pauses) {
            return new NoopTimer(id) {
              @Override
              public void record(long amount, TimeUnit unit) {
                if (id.getName().equals("holdfast.lock.duration")) {
                  amounts.add(amount);
                }
              }
            };
          }
        };
    var timed = Locks.on(world.store, LocksOptions.on(world.time).meters(recording));
    var held = world.get(timed.mutex("a").atMost(TTL).acquireAsync(TTL));
    world.time.advance(TTL);

    assertEquals(ReleaseOutcome.LOST, world.get(held.releaseAsync()));
    world.settle();

    assertEquals(1, amounts.size(), amounts::toString);
    assertTrue(amounts.get(0) >= 0, amounts::toString);
  }

  @Test
  void shouldCountTakeoversFromDeadHolders() {
    var dead = world.peer("dead");
    dead.acquire("a");
    var deadToo = dead.queue("a");
    var wish = locks.mutex("a").acquireAsync(LONG);
    world.time.advance(TTL);
    dead.link.cut();
    var held = world.get(wish);
    assertFalse(deadToo.isDone());
    assertEquals(1, takeovers());

    var other = world.peer("other").queue("a");
    world.time.advance(TTL);
    world.get(held.releaseAsync());
    wish = locks.mutex("a").acquireAsync(LONG);
    world.time.advance(TTL);
    world.get(world.get(other).releaseAsync());
    world.get(wish);

    assertEquals(1, takeovers(), "a release is none");
  }

  private double takeovers() {
    return registry.get("holdfast.lock.takeovers").counter().count();
  }

  @Test
  void shouldRecordTheAcquireDuration() {
    // Reported for another library: contention is invisible.
    // https://github.com/OpenCTI-Platform/opencti/issues/17341
    var other = world.peer("other");
    var held = other.acquire("a");
    var wish = locks.mutex("a").acquireAsync(TTL);
    world.time.advance(Duration.ofSeconds(3));
    assertEquals(1, active("holdfast.lock.waiters"));
    world.get(held.releaseAsync());
    world.get(wish);

    double millis = acquired("granted").totalTime(TimeUnit.MILLISECONDS);
    assertTrue(millis >= 3000 && millis < 3500, "took " + millis + " ms");
  }

  @Test
  void shouldCountFailedAcquiresByReason() {
    world.peer("other").acquire("a");

    assertTrue(world.get(locks.mutex("a").tryAcquireAsync()).isEmpty());
    var late = locks.mutex("a").acquireAsync(Duration.ofSeconds(1));
    assertThrows(CompletionException.class, () -> world.get(late));
    locks.mutex("a").acquireAsync(TTL).cancel(false);
    world.settle();
    var cut = locks.mutex("a").acquireAsync(TTL);
    world.settle();
    world.get(locks.closeAsync());
    assertThrows(CompletionException.class, () -> world.get(cut));

    assertEquals(1, acquired("busy").count());
    assertEquals(1, acquired("timed_out").count());
    assertEquals(1, acquired("cancelled").count());
    assertEquals(1, acquired("closed").count());
    assertEquals(0, active("holdfast.lock.waiters"));
  }

  /** A failing meter must neither lose a stored grant nor suppress a loss notification. */
  @Test
  void shouldGrantAndReleaseAlthoughTheRegistryThrows() {
    checkWithMetersThat(() -> {
      throw new IllegalStateException("planted");
    });
  }

  /** As if the registry had been compiled against another version of Micrometer. */
  @Test
  void shouldGrantAndReleaseWhenTheRegistryThrowsALinkageError() {
    checkWithMetersThat(() -> {
      throw new NoSuchMethodError("planted");
    });
  }

  private void checkWithMetersThat(Runnable fail) {
    var unlucky =
        Locks.on(
            link.store(),
            LocksOptions.on(world.time.client("unlucky"))
                .leaseTtl(TTL)
                .random(new SplittableRandom(71))
                .meters(new FailingRegistry(fail)));

    var held = world.get(unlucky.mutex("a").acquireAsync(TTL));
    world.time.advance(TTL.multipliedBy(2));
    assertTrue(held.held(), "renewed");
    world.get(held.releaseAsync());
    var lost = world.get(unlucky.mutex("a").acquireAsync(TTL));
    var heard = lost.lost();
    link.cut();
    world.time.advance(TTL.multipliedBy(2));

    assertFalse(lost.held());
    assertTrue(heard.toCompletableFuture().isDone());
  }

  /** A registry whose meters fail when they are used. */
  private static final class FailingRegistry extends SimpleMeterRegistry {
    private final Runnable fail;

    FailingRegistry(Runnable fail) {
      this.fail = fail;
    }

    @Override
    protected LongTaskTimer newLongTaskTimer(Meter.Id id, DistributionStatisticConfig config) {
      return new DefaultLongTaskTimer(id, clock, getBaseTimeUnit(), config, false) {
        @Override
        public Sample start() {
          fail.run();
          return super.start();
        }
      };
    }

    @Override
    protected Timer newTimer(
        Meter.Id id, DistributionStatisticConfig config, PauseDetector pauses) {
      return new CumulativeTimer(id, clock, config, pauses, getBaseTimeUnit(), false) {
        @Override
        protected void recordNonNegative(long amount, TimeUnit unit) {
          fail.run();
        }
      };
    }

    @Override
    protected Counter newCounter(Meter.Id id) {
      return new CumulativeCounter(id) {
        @Override
        public void increment(double amount) {
          fail.run();
        }
      };
    }
  }

  @Test
  void shouldCountALostLockAndRecordTheRemainingSafetyMargin() {
    world.get(locks.mutex("a").acquireAsync(TTL));

    link.cut();
    world.time.advance(TTL);

    assertEquals(1, counter("holdfast.lease.lost", "unreachable"));
    assertEquals(1, counter("holdfast.lock.lost", "unreachable"));
    assertEquals(0, counter("holdfast.lock.lost", "taken_over"));
    assertEquals(1, registry.get("holdfast.lease.renewal.late").counter().count());
    assertTrue(registry.get("holdfast.lease.renewal").tag("outcome", "failed").timer().count() > 0);
    assertEquals(0, active("holdfast.lock.held"));
    Timer margin = registry.get("holdfast.lease.lost.margin").timer();
    assertEquals(1, margin.count());
    double millis = margin.totalTime(TimeUnit.MILLISECONDS);
    assertTrue(millis > 900 && millis <= 1000, "a tenth of 10 s was left, found " + millis);
  }

  @Test
  void shouldNotCountACloseAsALoss() {
    world.get(locks.mutex("a").acquireAsync(TTL));

    world.get(locks.closeAsync());

    for (String reason : new String[] {"expired", "taken_over", "forced", "unreachable"}) {
      assertEquals(0, counter("holdfast.lease.lost", reason), reason);
      assertEquals(0, counter("holdfast.lock.lost", reason), reason);
    }
    assertEquals(0, active("holdfast.lock.held"));
  }

  private Timer acquired(String outcome) {
    return registry.get("holdfast.lock.acquire").tag("outcome", outcome).timer();
  }

  private int active(String name) {
    return registry.get(name).longTaskTimer().activeTasks();
  }

  private double counter(String name, String reason) {
    return registry.get(name).tag("reason", reason).counter().count();
  }
}
