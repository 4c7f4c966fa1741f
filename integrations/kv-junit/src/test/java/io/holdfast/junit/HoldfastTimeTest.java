package io.holdfast.junit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.WriteOptions;
import io.holdfast.locks.LockTimeoutException;
import io.holdfast.locks.Locks;
import io.holdfast.locks.LocksOptions;
import io.holdfast.schedule.Job;
import io.holdfast.schedule.Jobs;
import io.holdfast.schedule.Run;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests how a test controls the time of its store and locks. */
@HoldfastTest
@Timeout(value = 60, unit = TimeUnit.SECONDS)
class HoldfastTimeTest {
  private static final Duration LONG = Duration.ofMinutes(5);

  @Test
  void shouldKeepALockWhenTimeAdvancesByAnHour(Locks locks, HoldfastTime time) throws Exception {
    try (var held = locks.mutex("a").acquire(LONG)) {
      time.advance(Duration.ofHours(1));

      assertTrue(held.held());
    }
  }

  @Test
  void shouldRunEachNightsAttemptsOnTimeAndKeepALock(
      KeyValueStore store, Locks locks, HoldfastTime time) throws Exception {
    var runs = new CopyOnWriteArrayList<Run>();
    Job nightly =
        Job.cron(
            "nightly",
            "0 3 * * *",
            ZoneOffset.UTC,
            run -> {
              runs.add(run);
              if (run.number() == 1) {
                throw new IllegalStateException("planted");
              }
            });
    try (var jobs = Jobs.on(store, LocksOptions.on(time));
        var held = locks.mutex("a").acquire(LONG)) {
      jobs.start(nightly.retrying(2, Duration.ofMillis(1)));
      long before = time.clock().nanos();

      time.advance(Duration.ofDays(10));

      assertEquals(10, Duration.ofNanos(time.clock().nanos() - before).toDays());
      assertEquals(11, runs.size(), runs::toString);
      assertEquals(1, runs.stream().map(Run::token).distinct().count());
      assertTrue(held.held());
    }
  }

  @Test
  void shouldSkipNoTickOfAFrequentJob(KeyValueStore store, HoldfastTime time) throws Exception {
    var ticks = new CopyOnWriteArrayList<Instant>();
    try (var jobs = Jobs.on(store, LocksOptions.on(time))) {
      jobs.start(Job.every("poll", Duration.ofSeconds(30), run -> ticks.add(run.scheduled())));

      time.advance(Duration.ofMinutes(10));

      assertTrue(ticks.size() >= 19, ticks::toString);
      assertEquals(ticks.getFirst().plusSeconds(30L * (ticks.size() - 1)), ticks.getLast());
    }
  }

  @Test
  void shouldSkipNoTimerOfTheApplication(HoldfastTime time) throws Exception {
    var calls = new Semaphore(0);
    // The lambdas of this class would count as Holdfast's own.
    Runnable foreign = new Thread(calls::release);
    var timer = time.repeat(Duration.ofSeconds(7), foreign);

    time.advance(Duration.ofSeconds(703));
    timer.cancel();

    assertTrue(calls.availablePermits() >= 100, calls::toString);
  }

  @Test
  void shouldTimeOutALongWaitOnTime(Locks locks, HoldfastProcess other, HoldfastTime time)
      throws Exception {
    try (var held = locks.mutex("a").acquire(LONG)) {
      var waiting = other.locks().mutex("a").acquireAsync(Duration.ofDays(2));

      time.advance(Duration.ofHours(47));
      assertFalse(waiting.isDone());
      time.advance(Duration.ofHours(2));

      assertTrue(waiting.isCompletedExceptionally());
      assertTrue(held.held());
    }
  }

  @Test
  void shouldExpireKeys(KeyValueStore store, HoldfastTime time) throws Exception {
    var sessions = store.createBucket(BucketConfig.of("sessions"));
    var forAnHour = WriteOptions.DEFAULT.ttl(Duration.ofHours(1));
    sessions.put("alice", Bytes.utf8("signed in"), forAnHour);

    time.advance(Duration.ofMinutes(59));
    assertTrue(sessions.get("alice").isPresent());
    time.advance(Duration.ofMinutes(2));
    assertFalse(sessions.get("alice").isPresent());
  }

  @Test
  void shouldHandOverALockWhenItsHolderIsPaused(KeyValueStore store, Locks locks, HoldfastTime time)
      throws Exception {
    var held = locks.mutex("a").acquire(LONG);
    long paused = time.clock().nanos();
    var noticed = new CompletableFuture<Duration>();
    held.onLost(reason -> noticed.complete(Duration.ofNanos(time.clock().nanos() - paused)));

    time.pause(Duration.ofMinutes(1));

    assertFalse(held.held());
    assertEquals(1, noticed.get(30, TimeUnit.SECONDS).toMinutes(), "noticed during the pause");
    try (var others = Locks.on(store, LocksOptions.on(time));
        var next = others.mutex("a").acquire(LONG)) {
      assertTrue(next.token().isAfter(held.token()));
    }
  }

  @Test
  void shouldAdvanceAutomaticallySoThatAnAcquireTimesOut(
      KeyValueStore store, Locks locks, HoldfastTime time) throws Exception {
    try (var held = locks.mutex("a").acquire(LONG);
        var others = Locks.on(store, LocksOptions.on(time))) {
      var second = others.mutex("a");

      assertThrows(LockTimeoutException.class, () -> second.acquire(Duration.ofMillis(50)));
      assertTrue(held.held());
    }
  }

  /** Like a program that restarts its work when it loses a lock. */
  @Test
  void shouldAdvanceWhileAListenerBlocksOnATimer(Locks locks, HoldfastTime time) throws Exception {
    var lost = locks.mutex("a").acquire(LONG);
    var done = new CompletableFuture<Duration>();
    lost.onLost(reason -> {
      long begun = time.clock().nanos();
      var later = new CompletableFuture<Void>();
      time.schedule(Duration.ofMinutes(10), () -> later.complete(null));
      later.join();
      done.complete(Duration.ofNanos(time.clock().nanos() - begun));
    });
    time.pause(Duration.ofMinutes(1));

    time.advance(Duration.ofMinutes(10));

    assertEquals(10, done.get(30, TimeUnit.SECONDS).toMinutes());
  }
}
