package io.holdfast.kv.internal.engine.state;

import static io.holdfast.kv.internal.engine.state.StateFixture.assertRefused;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.Condition;
import io.holdfast.kv.Entry;
import io.holdfast.kv.KeyRange;
import io.holdfast.kv.Operation;
import io.holdfast.kv.StoreClosedException;
import io.holdfast.kv.internal.MessageId;
import io.holdfast.kv.internal.engine.command.Command;
import io.holdfast.kv.internal.engine.command.Outcome;
import io.holdfast.kv.internal.engine.command.Refusal;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class WriteTest {
  private final StateFixture bench = StateFixture.plain();

  @Test
  void shouldGiveEachWriteTheNextRevision() {
    assertEquals(1, bench.put("a", "1"));
    assertEquals(2, bench.put("b", "1"));
    assertEquals(3, bench.delete("a"));
    assertEquals(3, bench.view().lastRevision());
  }

  @Test
  void shouldKeepOnlyTheNewestEntryWhenHistoryIsOne() {
    long first = bench.put("a", "1");
    bench.put("a", "2");
    assertNull(bench.view().at(first));
    assertEquals("2", bench.latest("a").value().utf8());
    assertEquals(1, bench.view().status().entries());
  }

  @Test
  void shouldTrimHistoryToItsLimit() {
    var deep = StateFixture.with(BucketConfig.builder(StateFixture.BUCKET).history(3));
    for (int i = 1; i <= 5; i++) {
      deep.put("a", "v" + i);
    }
    List<Long> revisions = deep.view().history("a").stream().map(Entry::revision).toList();
    assertEquals(List.of(3L, 4L, 5L), revisions);
  }

  @Test
  void shouldRejectASecondUpdateWithTheSameExpectedRevision() {
    long revision = bench.put("a", "1");
    var condition = List.<Condition>of(new Condition.KeyAt("a", revision));
    bench.write(condition, MessageId.NONE, Operation.Put.of("a", Bytes.utf8("2")));
    Outcome late = bench.write(condition, MessageId.NONE, Operation.Put.of("a", Bytes.utf8("3")));
    Refusal refusal = StateFixture.refusal(late);
    assertEquals(Refusal.Code.CONDITION_FAILED, refusal.code());
    assertEquals(revision + 1, refusal.actual());
    assertEquals("2", bench.latest("a").value().utf8());
  }

  @Test
  void shouldWriteAllOperationsAtConsecutiveRevisions() {
    long first =
        bench.written(Operation.Put.of("a", Bytes.EMPTY), Operation.Put.of("b", Bytes.EMPTY));
    assertEquals(first, bench.latest("a").revision());
    assertEquals(first + 1, bench.latest("b").revision());
  }

  @Test
  void shouldRefuseWritesToAnUnknownBucket() {
    Outcome outcome = bench.apply(Command.Write.of("nowhere", Operation.Put.of("a", Bytes.EMPTY)));
    assertRefused(Refusal.Code.BUCKET_NOT_FOUND, outcome);
  }

  @Test
  void shouldAssignARecreatedBucketAHigherIncarnationNumber() {
    long first = bench.view().id().incarnation();
    bench.apply(new Command.DeleteBucket(StateFixture.BUCKET));
    bench.apply(new Command.CreateBucket(BucketConfig.of(StateFixture.BUCKET)));
    assertTrue(bench.view().id().incarnation() > first);
  }

  @Test
  void shouldRefuseRangeReadsAfterALogEntryWasAppliedInPart() {
    var state = StateFixture.plain();
    Command put = Command.Write.of(StateFixture.BUCKET, Operation.Put.of("k", Bytes.EMPTY));

    assertThrows(IllegalStateException.class, () -> state.apply(Arrays.asList(put, null)));

    assertThrows(
        StoreClosedException.class,
        () -> state.machine.ranges(StateFixture.BUCKET, List.of(KeyRange.key("k"))));
  }
}
