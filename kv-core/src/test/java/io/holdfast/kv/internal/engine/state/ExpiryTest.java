package io.holdfast.kv.internal.engine.state;

import static io.holdfast.kv.internal.engine.state.StateFixture.assertRefused;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.BucketConfig.StreamFlags;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.Entry;
import io.holdfast.kv.EntryKind;
import io.holdfast.kv.Headers;
import io.holdfast.kv.KeyRange;
import io.holdfast.kv.LeaseRef;
import io.holdfast.kv.MarkerReason;
import io.holdfast.kv.Operation;
import io.holdfast.kv.Ttl;
import io.holdfast.kv.internal.MessageId;
import io.holdfast.kv.internal.engine.command.Command;
import io.holdfast.kv.internal.engine.command.LeaseTime;
import io.holdfast.kv.internal.engine.command.Refusal;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Expiry and its markers (guarantee G26; sources: NATS ADR-43 and ADR-48). */
@Tag("G26")
class ExpiryTest {
  private static final Duration SECOND = Duration.ofSeconds(1);

  @Test
  void shouldExpireAtTheDeadlineAndNotBefore() {
    var bench = StateFixture.plain();
    put(bench, "a", SECOND);
    assertEquals(new LeaseTime(SECOND.toNanos()), bench.machine.nextDeadline());
    assertEquals(0, bench.tick(SECOND.minusNanos(1)));
    assertEquals(1, bench.tick(SECOND));
    assertNull(bench.view().latest("a"));
    assertEquals(LeaseTime.NEVER, bench.machine.nextDeadline());
  }

  @Test
  void shouldNotExpireWithoutAnExpiryCommand() {
    var bench = StateFixture.plain();
    put(bench, "a", SECOND);
    bench.at(SECOND.multipliedBy(5)).put("b", "1");
    assertEquals(1, bench.latest("a").revision());
  }

  @Test
  void shouldApplyTheBucketTtlToAllEntriesExceptThoseThatNeverExpire() {
    var bench = StateFixture.with(BucketConfig.builder(StateFixture.BUCKET).ttl(SECOND));
    bench.put("a", "1");
    bench.written(Operation.Put.of("b", Bytes.EMPTY).withTtl(Ttl.NEVER));
    put(bench, "c", SECOND.multipliedBy(9));
    assertEquals(2, bench.tick(SECOND));
    assertEquals(1, bench.view().status().entries());
  }

  @Test
  void shouldMakeAKeyPermanentThatIsUpdatedWithoutTtl() {
    var bench = StateFixture.plain();
    put(bench, "a", SECOND);
    bench.put("a", "kept");
    assertEquals(0, bench.tick(SECOND.multipliedBy(2)));
    assertEquals("kept", bench.latest("a").value().utf8());
  }

  @Test
  void shouldWriteAnExpiryMarkerAndLaterRemoveItWithoutANewRevision() {
    var bench = StateFixture.with(BucketConfig.builder(StateFixture.BUCKET).limitMarkerTtl(SECOND));
    put(bench, "a", SECOND);
    bench.tick(SECOND);
    Entry marker = bench.latest("a");
    assertEquals(EntryKind.PURGE, marker.kind());
    assertEquals(MarkerReason.EXPIRED, marker.reason());
    assertEquals(2, marker.revision());
    assertEquals(0, bench.tick(SECOND.multipliedBy(2)));
    assertNull(bench.view().latest("a"));
    assertEquals(2, bench.view().lastRevision());
  }

  @Test
  void shouldWriteAnExpiryMarkerWhenADeleteMarkerExpiresButNotAPurgeMarker() {
    var bench = StateFixture.with(BucketConfig.builder(StateFixture.BUCKET).limitMarkerTtl(SECOND));
    bench.written(new Operation.Delete("deleted", Headers.NONE, Ttl.of(SECOND)));
    bench.written(new Operation.Purge("purged", Headers.NONE, Ttl.of(SECOND)));
    assertEquals(0, bench.tick(SECOND));
    assertEquals(MarkerReason.EXPIRED, bench.latest("deleted").reason());
    assertNull(bench.view().latest("purged"));
  }

  @Test
  void shouldRaiseAShortTtlToTheMarkerTtlWhenHistoryIsKept() {
    var marker = SECOND.multipliedBy(5);
    var bench =
        StateFixture.with(
            BucketConfig.builder(StateFixture.BUCKET).history(2).limitMarkerTtl(marker));
    put(bench, "a", SECOND);
    assertEquals(Ttl.of(marker), bench.latest("a").ttl());
  }

  @Test
  void shouldExposeAnOlderValueWhenTheNewestExpires() {
    var bench = StateFixture.with(BucketConfig.builder(StateFixture.BUCKET).history(2));
    bench.put("a", "old");
    put(bench, "a", SECOND);
    bench.tick(SECOND);
    assertEquals("old", bench.latest("a").value().utf8());
  }

  @Test
  void shouldRejectPerKeyTtlsWhenTheBucketDisablesThem() {
    var flags = new StreamFlags(true, true, false, true, false, true);
    var bench = StateFixture.with(BucketConfig.builder(StateFixture.BUCKET).flags(flags));
    var put = Operation.Put.of("a", Bytes.EMPTY).withTtl(Ttl.of(SECOND));
    assertRefused(Refusal.Code.TTL_DISABLED, bench.write(List.of(), MessageId.NONE, put));
  }

  @Test
  void shouldMarkHistoryAsCompactedWhenAValueExpiresWithoutAMarker() {
    var bench = StateFixture.plain();
    put(bench, "a", SECOND);
    bench.put("b", "1");
    bench.tick(SECOND);
    assertEquals(2, bench.view().status().traceFloor());
  }

  @Test
  void shouldMeasureAChangedBucketTtlFromEachEntrysWriteTime() {
    var bench = StateFixture.plain();
    bench.put("a", "1");
    var config = BucketConfig.builder(StateFixture.BUCKET).ttl(SECOND).build();
    bench.at(SECOND.multipliedBy(3)).apply(new Command.UpdateBucket(config));
    assertEquals(1, bench.tick(SECOND.multipliedBy(3)));
  }

  @Test
  void shouldExpireTheOlderEntryFirstWhenABucketTtlAndAKeyTtlEndTogether() {
    var bench =
        StateFixture.with(BucketConfig.builder(StateFixture.BUCKET).ttl(SECOND.plus(SECOND)));
    bench.put("older", "v");
    put(bench.at(SECOND), "newer", SECOND);

    assertEquals(1, bench.tick(SECOND.plus(SECOND), 1));

    assertNull(bench.view().latest("older"));
    assertEquals(2, bench.latest("newer").revision());
  }

  @Test
  void shouldKeepEveryDeadlineWhileAnotherKeyIsRenewedThousandsOfTimes() {
    var bench = StateFixture.plain();
    int keys = 31;
    for (int i = 0; i < 2500; i++) {
      put(bench, "renewed", SECOND.multipliedBy(1 + i % 50));
      if (i % 30 == 0 && i / 30 < keys) {
        // Each of 1 to 31 seconds once, out of order.
        int seconds = 1 + (i / 30 * 12) % keys;
        put(bench, "k" + seconds, SECOND.multipliedBy(seconds));
      }
    }

    for (int seconds = 1; seconds <= keys; seconds++) {
      assertEquals(1, bench.tick(SECOND.multipliedBy(seconds)));
      assertNull(bench.view().latest("k" + seconds));
    }
    assertEquals(1, bench.tick(SECOND.multipliedBy(50)));
  }

  @Test
  void shouldDropAKeyThatExpiresWithoutAMarkerFromRangeReads() {
    var bench = StateFixture.plain();
    // A long queue is read from an index.
    for (int i = 0; i < 100; i++) {
      put(bench, "queue." + i, SECOND);
    }
    var queue = List.of(KeyRange.oldest("queue.", 1));
    assertEquals(
        100, bench.machine.ranges(StateFixture.BUCKET, queue).orElseThrow().items().get(0).count());

    bench.tick(SECOND);

    assertEquals(
        0, bench.machine.ranges(StateFixture.BUCKET, queue).orElseThrow().items().get(0).count());
  }

  @Test
  void shouldSpreadAMassExpiryOverSeveralTicks() {
    var bench = StateFixture.plain();
    int keys = StateMachine.EXPIRED_PER_TICK + 10;
    for (int i = 0; i < keys; i++) {
      put(bench, "k" + i, SECOND);
    }
    assertEquals(StateMachine.EXPIRED_PER_TICK, bench.tick(SECOND));
    assertEquals(new LeaseTime(SECOND.toNanos()), bench.machine.nextDeadline());
    assertEquals(10, bench.tick(SECOND));
  }

  @Test
  void shouldRemoveAllKeysOfAnExpiredLeaseDespiteThePerTickExpiryLimit() {
    var bench = StateFixture.plain();
    LeaseRef lease = bench.lease("l.1", SECOND);
    bench.putOwned("o.1", lease);
    bench.putOwned("o.2", lease);
    put(bench, "l.2", SECOND);
    put(bench, "l.3", SECOND);

    assertEquals(1, bench.tick(SECOND, 2));
    assertTrue(bench.latest("o.1").isMarker());
    assertTrue(bench.latest("o.2").isMarker());
    assertFalse(bench.latest("l.2").isMarker());
    assertEquals(2, bench.tick(SECOND, 2));
    assertEquals(0, bench.tick(SECOND, 2));
  }

  @ParameterizedTest
  @ValueSource(strings = {"overwritten", "purged", "removed"})
  void shouldFreeTheDeadlinesOfEntriesThatEndEarly(String ending) {
    int history = ending.equals("overwritten") ? 1 : 5;
    var bench = StateFixture.with(BucketConfig.builder(StateFixture.BUCKET).history(history));
    // An earlier deadline keeps the obsolete ones from reaching the head of the queue.
    put(bench, "first", SECOND);
    long before = usedHeap();

    for (int i = 0; i < 70_000; i++) {
      put(bench, "k", SECOND.multipliedBy(2));
      put(bench, "k", SECOND.multipliedBy(2));
      if (ending.equals("purged")) {
        bench.written(new Operation.Purge("k", Headers.NONE, Ttl.of(SECOND.multipliedBy(2))));
      } else if (ending.equals("removed")) {
        bench.apply(new Command.PurgeEntries(StateFixture.BUCKET, "k", Long.MAX_VALUE, 0));
      }
    }

    long growth = usedHeap() - before;
    assertTrue(growth < 3 << 20, growth + " bytes are retained");
    assertEquals(1, bench.tick(SECOND));
  }

  private static long usedHeap() {
    System.gc();
    return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
  }

  private static void put(StateFixture bench, String key, Duration ttl) {
    bench.written(Operation.Put.of(key, Bytes.EMPTY).withTtl(Ttl.of(ttl)));
  }
}
