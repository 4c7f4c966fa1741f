package io.holdfast.kv.internal.engine.state;

import static io.holdfast.kv.internal.engine.state.StateFixture.assertRefused;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.Entry;
import io.holdfast.kv.Headers;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.LeaseRef;
import io.holdfast.kv.Operation;
import io.holdfast.kv.Ttl;
import io.holdfast.kv.internal.LeaseKeeper;
import io.holdfast.kv.internal.LeaseKeeper.Renewal;
import io.holdfast.kv.internal.LockLayout;
import io.holdfast.kv.internal.RequestRules;
import io.holdfast.kv.internal.engine.command.Command;
import io.holdfast.kv.internal.engine.command.LeaseTime;
import io.holdfast.kv.internal.engine.command.Outcome;
import io.holdfast.kv.internal.engine.command.Refusal;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("G25")
class KeepAliveTest {
  private static final Duration TTL = Duration.ofSeconds(10);

  private final StateFixture bench = StateFixture.plain();

  @Test
  void shouldRestartTheTtlWithoutChangingTheEntry() {
    LeaseRef lease = bench.lease("lease", TTL);
    bench.putOwned("lock", lease);
    Entry before = bench.latest("lease");

    var result = keepAlive(bench.at(seconds(4)), renewal(lease));

    assertEquals(new LeaseKeeper.Result(seconds(4).toNanos(), List.of(), List.of()), result);
    assertEquals(2, bench.view().lastRevision());
    assertEquals(before, bench.latest("lease"));
    assertTrue(bench.latest("lease").renewedEpochNanos() > before.renewedEpochNanos());
    assertEquals(new LeaseTime(seconds(14).toNanos()), bench.machine.nextDeadline());
    assertEquals(0, bench.tick(seconds(14).minusNanos(1)));
    assertEquals(1, bench.tick(seconds(14)));
    assertTrue(bench.latest("lock").isMarker());
  }

  @Test
  void shouldExpireTheLeasesBehindOneThatIsKeptAlive() {
    LeaseRef first = bench.lease("first", TTL);
    bench.at(seconds(1)).lease("second", TTL);

    keepAlive(bench.at(seconds(5)), renewal(first));

    assertEquals(1, bench.tick(seconds(11)));
    assertEquals(first.revision(), bench.latest("first").revision());
  }

  @Test
  void shouldRenewTheOthersWhenALeaseHasEndedOrHasAnotherTtl() {
    LeaseRef deleted = bench.lease("deleted", TTL);
    bench.delete("deleted");
    LeaseRef replaced = bench.lease("replaced", TTL);
    bench.delete("replaced");
    bench.lease("replaced", TTL);
    LeaseRef shorter = bench.lease("shorter", seconds(9));
    LeaseRef alive = bench.lease("alive", TTL);

    var result =
        keepAlive(
            bench.at(seconds(5)),
            renewal(deleted),
            renewal(replaced),
            renewal(alive),
            renewal(shorter),
            renewal(new LeaseRef("unknown", 1)));

    assertEquals(List.of(0, 1, 3, 4), result.refused());
    assertEquals(2, bench.tick(seconds(14)));
    assertEquals(alive.revision(), bench.latest("alive").revision());
  }

  @Test
  void shouldRefuseInABucketWithATtl() {
    var ageing = StateFixture.with(BucketConfig.builder(StateFixture.BUCKET).ttl(seconds(60)));

    assertEquals(List.of(0), keepAlive(ageing, renewal(ageing.lease("lease", TTL))).refused());
  }

  @Test
  void shouldNotRenewAfterItsDeadline() {
    var late =
        new Command.KeepAlive(
            StateFixture.BUCKET,
            List.of(renewal(bench.lease("lease", TTL))),
            false,
            new LeaseTime(seconds(2).toNanos()));

    assertRefused(Refusal.Code.TOO_LATE, bench.at(seconds(3)).apply(late));
    assertEquals(1, bench.tick(TTL));
  }

  @Test
  void shouldReportAnOldCopyHoweverFarOthersHaveAdvancedIt() throws IOException {
    LeaseRef lease = bench.lease("lease", TTL);
    byte[] copy = snapshot();
    long renewed = keepAlive(bench.at(seconds(1)), renewal(lease)).leaseNanos();

    bench.machine.restore(new ByteArrayInputStream(copy));
    bench.at(seconds(5)).put("other", "1");

    var result = keepAlive(bench, new Renewal(lease, Ttl.of(TTL), renewed));
    assertEquals(List.of(0), result.behind());
    assertEquals(1, bench.tick(TTL));
  }

  @Test
  void shouldKeepTheDeadlineAndTheTimeOfTheRenewalInASnapshot() throws IOException {
    var put =
        new Operation.Put(
            "lease",
            Bytes.EMPTY,
            Headers.of(LockLayout.RENEWAL, "0"),
            Ttl.of(TTL),
            null,
            Operation.Rollup.NONE);
    var lease = new LeaseRef("lease", bench.written(put));
    var capturedBefore = bench.machine.capture();
    long hashBefore = bench.machine.hash();
    keepAlive(bench.at(seconds(4)), renewal(lease));
    long renewed = bench.latest("lease").renewedEpochNanos();
    long hash = bench.machine.hash();

    bench.machine.restore(new ByteArrayInputStream(snapshot()));

    assertEquals(hashBefore, capturedBefore.hash());
    assertNotEquals(hashBefore, hash);
    assertEquals(hash, bench.machine.hash());
    assertEquals(renewed, bench.latest("lease").renewedEpochNanos());
    assertEquals(new LeaseTime(seconds(14).toNanos()), bench.machine.nextDeadline());
  }

  @Test
  void shouldRejectNoLeasesTooManyOrOneWithoutATtl() {
    var lease = new LeaseRef("lease", 1);
    for (List<Renewal> invalid :
        List.of(
            List.<Renewal>of(),
            Collections.nCopies(LeaseKeeper.MAX_LEASES + 1, renewal(lease)),
            List.of(new Renewal(lease, Ttl.NONE, 0)),
            List.of(renewal(new LeaseRef("a.>", 1))))) {
      assertThrows(InvalidArgumentException.class, () -> RequestRules.checkRenewals(invalid));
    }
  }

  private byte[] snapshot() throws IOException {
    var bytes = new ByteArrayOutputStream();
    bench.machine.capture().writeTo(bytes);
    return bytes.toByteArray();
  }

  private static LeaseKeeper.Result keepAlive(StateFixture state, Renewal... renewals) {
    var command =
        new Command.KeepAlive(StateFixture.BUCKET, List.of(renewals), false, LeaseTime.NEVER);
    return assertInstanceOf(Outcome.KeptAlive.class, state.apply(command)).result();
  }

  private static Renewal renewal(LeaseRef lease) {
    return new Renewal(lease, Ttl.of(TTL), 0);
  }

  private static Duration seconds(int seconds) {
    return Duration.ofSeconds(seconds);
  }
}
