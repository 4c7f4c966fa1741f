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
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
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
