package io.holdfast.kv.internal.engine.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.Headers;
import io.holdfast.kv.LeaseRef;
import io.holdfast.kv.Operation;
import io.holdfast.kv.Ttl;
import io.holdfast.kv.internal.MessageId;
import io.holdfast.kv.internal.engine.command.Command;
import io.holdfast.kv.internal.engine.command.LeaseTime;
import io.holdfast.kv.internal.engine.command.Outcome;
import io.holdfast.kv.internal.engine.command.Refusal;
import io.holdfast.kv.internal.engine.table.QuotaSource;
import io.holdfast.kv.internal.engine.table.StateUsage;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("G47")
class DefaultQuotaTest {
  private static final long QUOTA = 4 << 20;
  private static final Bytes LARGE = Bytes.wrap(new byte[1_000_000]);
  private static final Ttl TTL = Ttl.of(Duration.ofSeconds(10));

  private final StateFixture state = StateFixture.plain();

  private int fill(String bucket, String prefix, Bytes value) {
    for (int i = 0; i < 100_000; i++) {
      Outcome outcome =
          state.apply(Command.Write.of(bucket, Operation.Put.of(prefix + i, value).withTtl(TTL)));
      if (!(outcome instanceof Outcome.Written)) {
        StateFixture.assertRefused(Refusal.Code.QUOTA_EXCEEDED, outcome);
        return i;
      }
    }
    throw new AssertionError("the quota was never reached");
  }

  private Outcome createLockBucket(String name) {
    return state.apply(
        new Command.CreateBucket(
            BucketConfig.builder(name).limitMarkerTtl(Duration.ofSeconds(5)).build()));
  }

  @Test
  void shouldUseLegacySizeAccountingUntilADefaultQuotaIsSet() {
    state.apply(new Command.SetQuota(QUOTA));

    assertEquals(4, fill(StateFixture.BUCKET, "large", LARGE));
    fill(StateFixture.BUCKET, "small", Bytes.EMPTY);
    StateFixture.assertRefused(Refusal.Code.QUOTA_EXCEEDED, createLockBucket("locks"));
    assertEquals(4, state.machine.capture().form());
  }

  @Test
  void shouldCountLargeValuesAtDoubleSizeButAllowReplacingThem() {
    state.apply(new Command.DefaultQuota(QUOTA, false));

    assertEquals(2, fill(StateFixture.BUCKET, "large", LARGE));
    state.written(Operation.Put.of("large0", LARGE));
    state.purge("large0");
    state.delete("large1");
    assertTrue(state.machine.usedBytes() < 4096);
  }

  @Test
  void shouldReuseTheSpaceOfALargeValueThatTheSameWritePurges() {
    state.apply(new Command.DefaultQuota(QUOTA, false));
    assertEquals(2, fill(StateFixture.BUCKET, "large", LARGE));

    state.written(Operation.Purge.of("large0"), Operation.Put.of("moved", LARGE));

    assertEquals(LARGE, state.latest("moved").value());
  }

  @Test
  void shouldKeepAnExplicitQuotaUntilItIsReset() {
    state.apply(new Command.SetQuota(5000));
    assertEquals(new Outcome.QuotaSet(5000), state.apply(new Command.DefaultQuota(QUOTA, false)));
    state.apply(new Command.SetQuota(-1));
    assertEquals(new Outcome.QuotaSet(-1), state.apply(new Command.DefaultQuota(QUOTA, false)));
    assertEquals(new Outcome.QuotaSet(QUOTA), state.apply(new Command.DefaultQuota(QUOTA, true)));
    assertEquals(new Outcome.QuotaSet(7000), state.apply(new Command.DefaultQuota(7000, false)));
  }

  @Test
  void shouldGrantLocksFromLimitedReservedSpaceWhenTheQuotaIsExceeded() {
    for (int i = 0; i < 8; i++) {
      state.written(Operation.Put.of("old" + i, LARGE));
    }
    state.apply(new Command.DefaultQuota(QUOTA, false));
    long before = state.machine.usedBytes();

    assertEquals(0, fill(StateFixture.BUCKET, "cache", Bytes.EMPTY));
    for (String bucket : List.of("locks", "second", "third")) {
      assertInstanceOf(Outcome.BucketReady.class, createLockBucket(bucket));
    }
    var put = Operation.Put.of("lock", Bytes.EMPTY);
    StateFixture.assertRefused(
        Refusal.Code.QUOTA_EXCEEDED, state.apply(Command.Write.of("locks", put)));
    state.apply(Command.Write.of("locks", Operation.Put.of("lease", Bytes.EMPTY).withTtl(TTL)));
    assertInstanceOf(
        Outcome.Written.class,
        state.apply(Command.Write.of("locks", put.ownedBy(new LeaseRef("lease", 1)))));
    for (String bucket : List.of("locks", "second", "third")) {
      fill(bucket, "k", Bytes.EMPTY);
    }
    assertTrue(state.machine.usedBytes() <= before + QUOTA / 16);
  }

  @Test
  void shouldNotCountDeleteMarkersAgainstTheSpaceReservedForLocks() throws IOException {
    state.apply(new Command.DefaultQuota(QUOTA, false));
    state.apply(new Command.UpgradeReserve());
    Command acquire = fillBesideBusyLock();

    var snapshot = new ByteArrayOutputStream();
    state.machine.capture().writeTo(snapshot);
    state.machine.restore(new ByteArrayInputStream(snapshot.toByteArray()));

    assertEquals(6, state.machine.capture().form());
    assertInstanceOf(Outcome.Written.class, state.apply(acquire));
    assertTrue(fill("locks", "k", Bytes.EMPTY) * (long) StateUsage.ENTRY_BYTES <= QUOTA / 32);
  }

  @ParameterizedTest
  @CsvSource({"60,true", "61,false"})
  void shouldExemptMarkersFromTheReserveOnlyIfTheirLimitMarkersAreBrief(
      int seconds, boolean exempt) {
    var locks = BucketConfig.builder("locks").limitMarkerTtl(Duration.ofSeconds(seconds));
    state.apply(new Command.CreateBucket(locks.build()));
    for (int i = 0; i < QUOTA / 16 / StateUsage.ENTRY_BYTES; i++) {
      state.apply(Command.Write.of("locks", new Operation.Delete("queue." + i, Headers.NONE, TTL)));
    }

    assertEquals(exempt, grantsALeaseInAFullStore());
  }

  @ParameterizedTest
  @CsvSource({"2,true", "60,false"})
  void shouldExemptMessageIdsFromTheReserveOnlyIfTheyAreBrief(int minutes, boolean exempt) {
    var locks = BucketConfig.builder("locks").duplicateWindow(Duration.ofMinutes(minutes));
    state.apply(new Command.CreateBucket(locks.build()));
    List<Operation> put = List.of(Operation.Put.of("k", Bytes.EMPTY));
    for (int i = 0; i < QUOTA / 16 / StateUsage.ID_BYTES; i++) {
      var id = new MessageId.Foreign("id" + i);
      state.apply(new Command.Write("locks", List.of(), put, id, LeaseTime.NEVER));
    }

    assertEquals(exempt, grantsALeaseInAFullStore());
  }

  private boolean grantsALeaseInAFullStore() {
    state.apply(new Command.DefaultQuota(QUOTA, false));
    state.apply(new Command.UpgradeReserve());
    fill(StateFixture.BUCKET, "cache", Bytes.wrap(new byte[1000]));
    var lease = Operation.Put.of("lease", Bytes.wrap(new byte[2000])).withTtl(TTL);
    return state.apply(Command.Write.of("locks", lease)) instanceof Outcome.Written;
  }

  @Test
  void shouldCountTheOwnerOfANewKeyAgainstTheQuota() {
    state.apply(new Command.DefaultQuota(QUOTA, false));
    LeaseRef lease = state.lease("lease", Duration.ofSeconds(10));
    state.written(Operation.Put.of("large", LARGE));
    state.apply(new Command.SetQuota(state.machine.usedBytes() + StateUsage.ENTRY_BYTES + 1));
    var put = Operation.Put.of("k", Bytes.EMPTY);

    StateFixture.assertRefused(
        Refusal.Code.QUOTA_EXCEEDED,
        state.apply(Command.Write.of(StateFixture.BUCKET, put.ownedBy(lease))));
    state.written(put);
  }

  /** A log must replay as it was first applied, and older nodes must reach the same state. */
  @Test
  @Tag("G19")
  void shouldCountDeleteMarkersAgainstReservedLockSpaceInSnapshotFormat5() throws IOException {
    state.apply(new Command.DefaultQuota(QUOTA, false));
    Command acquire = fillBesideBusyLock();

    var snapshot = new ByteArrayOutputStream();
    state.machine.capture().writeTo(snapshot);
    state.machine.restore(new ByteArrayInputStream(snapshot.toByteArray()));

    assertEquals(5, state.machine.capture().form());
    StateFixture.assertRefused(Refusal.Code.QUOTA_EXCEEDED, state.apply(acquire));
  }

  /** Fills the store, leaves markers of twice the reserve, and returns a write for a new lease. */
  private Command fillBesideBusyLock() {
    createLockBucket("locks");
    fill(StateFixture.BUCKET, "cache", Bytes.wrap(new byte[100]));
    for (int i = 0; i < QUOTA / 8 / StateUsage.ENTRY_BYTES; i++) {
      state.apply(Command.Write.of("locks", new Operation.Delete("queue." + i, Headers.NONE, TTL)));
    }
    return Command.Write.of("locks", Operation.Put.of("lease", Bytes.EMPTY).withTtl(TTL));
  }

  @Test
  void shouldRestoreTheSameAccountingFromASnapshot() throws IOException {
    state.written(Operation.Put.of("large", LARGE));
    state.putOwned("lock", state.lease("lease", Duration.ofSeconds(10)));
    state.apply(new Command.DefaultQuota(5000, false));
    var snapshot = new ByteArrayOutputStream();
    state.machine.capture().writeTo(snapshot);

    var copy = new StateMachine();
    copy.restore(new ByteArrayInputStream(snapshot.toByteArray()));

    assertEquals(state.machine.view().usage(), copy.view().usage());
    assertEquals(state.machine.capture().header(), copy.capture().header());
    assertEquals(QuotaSource.DEFAULT, copy.view().quotaSource());
  }
}
