package io.holdfast.junit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.IndeterminateException;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.StoreClosedException;
import io.holdfast.locks.Locks;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests several simulated processes in one test. */
@HoldfastTest
@Timeout(value = 60, unit = TimeUnit.SECONDS)
@Tag("extended")
class HoldfastProcessTest {
  private static final Duration LONG = Duration.ofMinutes(5);

  @Test
  void shouldLoseALockToAnotherProcessWhilePaused(
      HoldfastProcess a, HoldfastProcess b, HoldfastTime time) throws Exception {
    var first = a.locks().mutex("a").acquire(LONG);
    a.pause();
    time.advance(Duration.ofMinutes(1));
    try (var second = b.locks().mutex("a").acquire(LONG)) {
      time.advance(Duration.ofHours(1));
      assertTrue(second.held(), "the others renew their leases");

      a.resume();

      assertFalse(first.held());
      assertTrue(second.held());
      assertTrue(second.token().isAfter(first.token()));
    }
  }

  @Test
  void shouldKeepItsLockWhileTheTestProcessIsPaused(
      Locks locks, HoldfastProcess other, HoldfastTime time) throws Exception {
    try (var others = other.locks().mutex("a").acquire(LONG)) {
      var own = locks.mutex("b").acquire(LONG);

      time.pause(Duration.ofMinutes(1));

      assertTrue(others.held());
      assertFalse(own.held());
    }
  }

  /** Its monotonic clock does not show that the lock is lost. */
  @Test
  void shouldLoseItsLocksWhenSuspendedWithItsClockStopped(
      HoldfastProcess frozen, HoldfastProcess other, HoldfastTime time) throws Exception {
    var first = frozen.locks().mutex("a").acquire(LONG);
    frozen.suspend();
    long before = frozen.clock().nanos();
    time.advance(Duration.ofMinutes(1));
    assertEquals(before, frozen.clock().nanos());

    frozen.resume();

    assertFalse(first.held());
    other.locks().mutex("a").acquire(LONG).close();
  }

  @Test
  void shouldConnectEachProcessSeparatelyToTheSameStore(
      KeyValueStore store, HoldfastProcess a, HoldfastProcess b) throws Exception {
    store.createBucket(BucketConfig.of("settings")).put("colour", "green");
    assertNotSame(a.store(), b.store());

    a.store().close();

    assertThrows(StoreClosedException.class, () -> a.store().bucket("settings"));
    assertEquals("green", b.store().bucket("settings").get("colour").orElseThrow().value().utf8());
  }

  @Nested
  class WritesThatComeToHarm {
    private final HoldfastProcess process;
    private final Bucket settings;

    WritesThatComeToHarm(HoldfastProcess process) throws Exception {
      this.process = process;
      this.settings = process.store().createBucket(BucketConfig.of("settings"));
    }

    @Test
    void shouldDropTheNextWrite() throws Exception {
      process.dropNextWrite("settings");

      assertThrows(IndeterminateException.class, () -> settings.put("colour", "green"));
      assertEquals(Optional.empty(), colour());
      settings.put("colour", "blue");
      assertEquals(Optional.of("blue"), colour());
    }

    @Test
    void shouldApplyAWriteButDropItsReply() throws Exception {
      process.dropNextAnswer("settings");

      assertThrows(IndeterminateException.class, () -> settings.put("colour", "green"));
      assertEquals(Optional.of("green"), colour());
    }

    @Test
    void shouldApplyADelayedWriteWhileTheProcessIsPaused(HoldfastTime time) throws Exception {
      process.delayNextWrite("settings", Duration.ofMinutes(1));

      assertThrows(IndeterminateException.class, () -> settings.put("colour", "green"));
      settings.put("colour", "blue");
      process.pause();
      time.advance(Duration.ofSeconds(50));
      assertEquals(Optional.of("blue"), colour());
      time.advance(Duration.ofSeconds(20));
      assertEquals(Optional.of("green"), colour());
    }

    @Test
    void shouldApplyADuplicatedWriteOnlyOnce(HoldfastTime time) throws Exception {
      process.duplicateNextWrite("settings", Duration.ofMinutes(1));

      long first = settings.put("colour", "green");
      long second = settings.put("colour", "blue");
      time.advance(Duration.ofMinutes(2));

      assertEquals(first + 1, second);
      assertEquals(second, settings.get("colour").orElseThrow().revision());
    }

    @Test
    void shouldApplyADuplicateThatOutlastsTheStoresMemory(HoldfastTime time) throws Exception {
      process.duplicateNextWrite("settings", Duration.ofMinutes(10));

      settings.put("colour", "green");
      settings.put("colour", "blue");
      time.advance(Duration.ofMinutes(11));

      assertEquals(Optional.of("green"), colour());
    }

    @Test
    void shouldInjectFaultsInOrderAndOnlyIntoTheNamedBucket() throws Exception {
      Bucket other = process.store().createBucket(BucketConfig.of("other"));
      process.dropNextWrite("settings");
      process.dropNextAnswer("settings");

      other.put("colour", "red");
      assertThrows(IndeterminateException.class, () -> settings.put("colour", "green"));
      assertThrows(IndeterminateException.class, () -> settings.put("colour", "blue"));

      assertEquals(Optional.of("blue"), colour());
    }

    @Test
    void shouldAcquireALockDespiteADroppedWriteAndReply() throws Exception {
      process.locks().mutex("a").acquire(LONG).close();
      process.dropNextWrite("locks");
      process.dropNextAnswer("locks");

      try (var held = process.locks().mutex("b").acquire(LONG)) {
        assertTrue(held.held());
      }
    }

    private Optional<String> colour() throws Exception {
      return settings.get("colour").map(found -> found.value().utf8());
    }
  }
}
