package io.holdfast.kv.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.Condition;
import io.holdfast.kv.FencingToken;
import io.holdfast.kv.Headers;
import io.holdfast.kv.LeaseRef;
import io.holdfast.kv.Operation;
import io.holdfast.kv.Ttl;
import io.holdfast.kv.command.Command;
import io.holdfast.kv.command.MessageId;
import io.holdfast.kv.command.Outcome;
import io.holdfast.kv.command.Refusal;
import io.holdfast.kv.log.MemberList;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("G46")
class SnapshotRestoreTest {
  private static final Duration TTL = Duration.ofSeconds(30);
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
        restore.longestLease(),
        after);
    state.machine.restore(new ByteArrayInputStream(after.toByteArray()));
  }

  private LeaseRef session(String key) {
    return new LeaseRef(
        key,
        state.written(
            new Operation.Put(
                key,
                Bytes.EMPTY,
                Headers.of("Lease-Renewal", "0"),
                Ttl.of(TTL),
                null,
                Operation.Rollup.NONE)));
  }

  @Test
  void shouldEndLockLeasesButKeepOtherLeases() throws IOException {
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

  @Test
  void shouldKeepDeduplicationRecordsAndDropTheMemberList() throws IOException {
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
