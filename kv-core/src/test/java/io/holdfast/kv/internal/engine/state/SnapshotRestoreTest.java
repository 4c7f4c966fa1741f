package io.holdfast.kv.internal.engine.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.Condition;
import io.holdfast.kv.FencingToken;
import io.holdfast.kv.Headers;
import io.holdfast.kv.LeaseRef;
import io.holdfast.kv.Operation;
import io.holdfast.kv.Ttl;
import io.holdfast.kv.WriteOptions;
import io.holdfast.kv.internal.LockLayout.Purpose;
import io.holdfast.kv.internal.MessageId;
import io.holdfast.kv.internal.engine.command.Command;
import io.holdfast.kv.internal.engine.command.LeaseTime;
import io.holdfast.kv.internal.engine.command.Outcome;
import io.holdfast.kv.internal.engine.command.Refusal;
import io.holdfast.kv.internal.engine.log.MemberList;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("G46")
class SnapshotRestoreTest {
  private static final Duration TTL = Duration.ofSeconds(30);
  private static final Duration DAY = Duration.ofDays(1);
  private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");

  private final StateFixture state = StateFixture.plain();

  private void restore() throws IOException {
    var before = new ByteArrayOutputStream();
    state.machine.capture().writeTo(before);
    var restore = new SnapshotRestore(new ByteArrayInputStream(before.toByteArray()));
    var after = new ByteArrayOutputStream();
    restore.rewrite(
        new ByteArrayInputStream(before.toByteArray()),
        restore.base(NOW, new FencingToken(0, 0)),
        restore.longestSession(),
        restore.bucketDelays(restore.longestSession()),
        after);
    state.machine.restore(new ByteArrayInputStream(after.toByteArray()));
  }

  private LeaseRef session(String key) {
    return lease(key, TTL, Purpose.LOCK);
  }

  private LeaseRef lease(String key, Duration ttl, Purpose purpose) {
    return new LeaseRef(
        key,
        state.written(
            new Operation.Put(
                key,
                Bytes.EMPTY,
                purpose.addTo(Headers.of("Lease-Renewal", "0")),
                Ttl.of(ttl),
                null,
                Operation.Rollup.NONE)));
  }

  @Test
  void shouldRevokeLockLeasesButPreserveOtherLeases() throws IOException {
    LeaseRef idle = session("idle");
    state.putOwned("nested", new LeaseRef("lock", state.putOwned("lock", session("busy"))));
    state.putOwned("child", state.lease("parent", TTL));

    restore();

    for (String key : List.of("idle", "busy", "lock", "nested")) {
      assertNull(state.view().latest(key), key);
    }
    var renewal =
        Command.Write.of(
            StateFixture.BUCKET,
            Operation.Put.of("idle", Bytes.EMPTY),
            new Condition.KeyAt("idle", idle.revision()));
    StateFixture.assertRefused(Refusal.Code.CONDITION_FAILED, state.apply(renewal));
    assertEquals("owned", state.latest("child").value().utf8());
    state.tick(TTL);
    assertTrue(state.latest("child").isMarker());
  }

  @Test
  void shouldGrantNoLockUntilTheLongestLeaseTtlHasPassed() throws IOException {
    session("old");
    restore();
    restore(); // The delay survives although the lease is gone.
    state.at(TTL.minusMillis(1));
    var grant =
        Command.Write.of(
            StateFixture.BUCKET, Operation.Put.of("lock", Bytes.EMPTY).ownedBy(session("new")));

    StateFixture.assertRefused(Refusal.Code.RESTORING, state.apply(grant));
    assertInstanceOf(Outcome.Written.class, state.at(TTL).apply(grant));
  }

  /** Writes an owned key with a new lease, in a bucket that is created if it is missing. */
  private Outcome own(String bucket, String key, Headers headers) {
    state.apply(new Command.CreateBucket(BucketConfig.of(bucket)));
    var owner = state.apply(Command.Write.of(bucket, Operation.Purge.of("owner")));
    assertInstanceOf(Outcome.Written.class, owner);
    var created =
        (Outcome.Written)
            state.apply(Command.Write.of(bucket, Operation.Put.of("owner", Bytes.EMPTY)));
    var lease = new LeaseRef("owner", created.firstRevision());
    return state.apply(
        Command.Write.of(
            bucket, WriteOptions.DEFAULT.ownedBy(lease).headers(headers).put(key, Bytes.EMPTY)));
  }

  private void assertDelayed(String bucket) {
    StateFixture.assertRefused(Refusal.Code.RESTORING, own(bucket, "key", Headers.NONE));
  }

  private void assertAccepted(String bucket) {
    assertInstanceOf(Outcome.Written.class, own(bucket, "key", Headers.NONE));
  }

  @Test
  void shouldApplyAnApplicationLeasesLockDelayOnlyToItsBucket() throws IOException {
    session("session");
    lease("granted", DAY, Purpose.LEASE);
    restore();
    restore();

    state.at(TTL.minusMillis(1));
    assertDelayed("locks");
    state.at(TTL);
    assertAccepted("locks");
    state.at(DAY.minusMillis(1));
    assertDelayed(StateFixture.BUCKET);
    state.at(DAY);
    assertAccepted(StateFixture.BUCKET);
  }

  @Test
  void shouldKeepALongerLockDelayWhenThatOfAnotherBucketEnds() throws IOException {
    lease("granted", DAY, Purpose.LEASE);
    state.apply(new Command.CreateBucket(BucketConfig.of("brief")));
    var headers = Purpose.LEASE.addTo(Headers.of("Lease-Renewal", "0"));
    var brief = WriteOptions.DEFAULT.ttl(TTL).headers(headers);
    state.apply(Command.Write.of("brief", brief.put("granted", Bytes.EMPTY)));
    restore();
    assertDelayed("brief");

    state.tick(TTL);

    assertAccepted("brief");
    assertDelayed(StateFixture.BUCKET);
  }

  @Test
  void shouldRoundUpTheRestOfTheLockDelayInARejection() throws IOException {
    session("old");
    restore();

    state.at(TTL.minusNanos(2_500_000));

    assertEquals(
        new Refusal(Refusal.Code.RESTORING, "key", -1, 3, 0),
        StateFixture.refusal(own("locks", "key", Headers.NONE)));
  }

  @Test
  void shouldPreserveTheLockDelayWhenABucketIsRecreated() throws IOException {
    lease("granted", DAY, Purpose.LEASE);
    restore();

    state.apply(new Command.DeleteBucket(StateFixture.BUCKET));
    restore();

    assertDelayed(StateFixture.BUCKET);
  }

  @Test
  void shouldAllowGroupJoinsButNotLocksDuringTheLockDelay() throws IOException {
    lease("granted", DAY, Purpose.LEASE);
    restore();
    var labelled = Headers.of("Lock-Owner", "web-1");

    assertInstanceOf(Outcome.Written.class, own(StateFixture.BUCKET, "member.web.1", labelled));
    StateFixture.assertRefused(
        Refusal.Code.RESTORING, own(StateFixture.BUCKET, "member.web.2", Headers.NONE));
    StateFixture.assertRefused(
        Refusal.Code.RESTORING, own(StateFixture.BUCKET, "lock.a", labelled));
  }

  @Test
  void shouldNotDelayLocksBecauseOfAGroupMembersLease() throws IOException {
    lease("member", DAY, Purpose.MEMBER);
    restore();

    assertNull(state.view().latest("member"));
    assertAccepted(StateFixture.BUCKET);
  }

  @Test
  void shouldInferTheTypeOfAnUnlabelledLeaseFromItsKeys() throws IOException {
    state.putOwned("uploads.7", lease("granted", DAY, Purpose.LOCK));
    LeaseRef session = session("session");
    state.putOwned("result", session);
    state.written(
        WriteOptions.DEFAULT
            .ownedBy(session)
            .headers(Headers.of("Lock-Attempt", "1"))
            .put("lock.a", Bytes.EMPTY));
    restore();

    assertDelayed("locks");
    state.at(TTL);
    assertAccepted("locks");
    assertDelayed(StateFixture.BUCKET);
  }

  @Test
  void shouldApplyTheLockDelayToTheLeasesBucketForAnUnlabelledEmptyLease() throws IOException {
    state.apply(new Command.CreateBucket(BucketConfig.of("leases")));
    var lease = WriteOptions.DEFAULT.ttl(DAY).headers(Headers.of("Lease-Renewal", "0"));
    state.apply(Command.Write.of("leases", lease.put("lease.1", Bytes.EMPTY)));
    restore();

    assertAccepted("locks");
    assertDelayed("leases");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldUseSnapshotFormat7OnlyWhileABucketHasALockDelay(boolean upgraded) throws IOException {
    if (upgraded) {
      state.apply(new Command.UpgradeReserve());
    }
    session("session");
    lease("granted", DAY, Purpose.LEASE);
    restore();
    assertEquals(7, state.machine.capture().form());
    assertEquals(upgraded, state.machine.view().isReserveUpgraded());
    assertEquals(TTL.toNanos(), state.machine.nextDeadline().nanos());

    state.tick(TTL);
    long now = TTL.toNanos();
    assertEquals(Duration.ZERO, state.machine.view().lockDelay(now));
    assertEquals(DAY.minus(TTL), state.machine.view().lockDelay(StateFixture.BUCKET, now));
    assertEquals(DAY.toNanos(), state.machine.nextDeadline().nanos());

    state.tick(DAY);
    assertEquals(upgraded ? 6 : 5, state.machine.capture().form());
    assertEquals(LeaseTime.NEVER, state.machine.nextDeadline());
  }

  @Test
  void shouldPreserveDeduplicationRecordsButDropTheClusterMemberList() throws IOException {
    var put = Operation.Put.of("k", Bytes.EMPTY);
    List<MessageId> ids =
        List.of(new MessageId.Foreign("id"), new MessageId.Request("client", 1, 0));
    ids.forEach(id -> state.write(List.of(), id, put));
    state.apply(new Command.SetMembers(0, "old"));

    restore();

    for (MessageId id : ids) {
      assertTrue(((Outcome.Written) state.write(List.of(), id, put)).duplicate());
    }
    assertEquals(MemberList.NONE, state.machine.members());
  }
}
