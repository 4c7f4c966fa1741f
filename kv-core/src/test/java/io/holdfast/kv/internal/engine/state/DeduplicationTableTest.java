package io.holdfast.kv.internal.engine.state;

import static io.holdfast.kv.internal.engine.state.StateFixture.assertRefused;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.Condition;
import io.holdfast.kv.Operation;
import io.holdfast.kv.internal.MessageId;
import io.holdfast.kv.internal.engine.command.Command;
import io.holdfast.kv.internal.engine.command.LeaseTime;
import io.holdfast.kv.internal.engine.command.Outcome;
import io.holdfast.kv.internal.engine.command.Refusal;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A retry answers what the first attempt answered (guarantee G5). */
class DeduplicationTableTest {
  private static final Duration WINDOW = Duration.ofSeconds(10);
  private static final Duration MEMORY = MessageId.Request.SHORTEST_MEMORY;

  private final StateFixture bench =
      StateFixture.with(BucketConfig.builder(StateFixture.BUCKET).duplicateWindow(WINDOW));
  private final Operation put = Operation.Put.of("a", Bytes.utf8("1"));
  private final List<Condition> absent = List.of(new Condition.KeyAbsent("a"));

  @Test
  void shouldAnswerARetriedCreateWithItsFirstRevision() {
    Outcome.Written first = written(bench.write(absent, request(1, 0), put));
    Outcome.Written again = written(bench.write(absent, request(1, 0), put));
    assertEquals(new Outcome.Written(first.incarnation(), 1, 1, true), again);
    assertEquals(1, bench.view().lastRevision());
  }

  @Test
  void shouldRepeatTheOriginalRejectionForARetry() {
    bench.put("a", "taken");
    Outcome first = bench.write(absent, request(1, 0), put);
    bench.delete("a");
    assertEquals(first, bench.write(absent, request(1, 0), put));
  }

  @Test
  void shouldRejectARequestNumberReusedForDifferentContent() {
    bench.write(absent, request(1, 0), put);
    Outcome other = bench.write(absent, request(1, 0), Operation.Put.of("a", Bytes.utf8("2")));
    assertRefused(Refusal.Code.REQUEST_ID_REUSED, other);
  }

  @Test
  void shouldDeduplicateARetryWithALaterDeadline() {
    bench.write(absent, request(1, 0), put);
    var retry =
        new Command.Write(
            StateFixture.BUCKET, absent, List.of(put), request(1, 0), new LeaseTime(77));
    assertEquals(1, written(bench.apply(retry)).firstRevision());
  }

  @Test
  void shouldRejectRequestNumbersThatTheClientHasAcknowledged() {
    bench.write(List.of(), request(1, 0), put);
    bench.write(List.of(), request(2, 2), put);
    assertRefused(Refusal.Code.REQUEST_ID_REUSED, bench.write(List.of(), request(1, 0), put));
  }

  @Test
  void shouldRejectExpiredRequestNumbersOfAnActiveClient() {
    bench.write(List.of(), request(1, 0), put);
    bench.at(MEMORY.minusSeconds(1)).write(List.of(), request(2, 0), put);
    assertRefused(
        Refusal.Code.REQUEST_ID_REUSED, bench.at(MEMORY).write(List.of(), request(1, 0), put));
  }

  @Test
  void shouldRememberRequestsBeyondAShortDuplicateWindow() {
    StateFixture brief =
        StateFixture.with(
            BucketConfig.builder(StateFixture.BUCKET).ttl(Duration.ofMillis(100)).history(2));
    Outcome.Written first = written(brief.write(absent, request(1, 0), put));
    brief.tick(MEMORY.minusNanos(1));
    Outcome.Written again = written(brief.write(absent, request(1, 0), put));
    assertEquals(first.firstRevision(), again.firstRevision());
    assertEquals(1, brief.view().lastRevision());
  }

  @Test
  void shouldRememberRequestsThroughoutALongDuplicateWindow() {
    Duration window = MEMORY.multipliedBy(2);
    StateFixture patient =
        StateFixture.with(BucketConfig.builder(StateFixture.BUCKET).duplicateWindow(window));
    patient.write(List.of(), request(1, 0), put);
    patient.at(window.minusNanos(1)).write(List.of(), request(1, 0), put);
    assertEquals(1, patient.view().lastRevision());
  }

  @Test
  void shouldForgetAClientThatIsIdleForTheRetentionPeriod() {
    bench.write(List.of(), request(1, 0), put);
    Outcome outcome = bench.at(MEMORY).write(List.of(), request(1, 0), put);
    assertEquals(2, written(outcome).firstRevision());
  }

  @Test
  void shouldRememberNatsMessageIdsOnlyForAcceptedWrites() {
    bench.put("a", "taken");
    var id = new MessageId.Foreign("x");
    bench.write(absent, id, put);
    bench.delete("a");
    assertEquals(3, written(bench.write(absent, id, put)).firstRevision());
    assertEquals(3, written(bench.write(absent, id, put)).firstRevision());
  }

  @Test
  void shouldForgetNatsMessageIdsAfterTheDuplicateWindow() {
    var id = new MessageId.Foreign("x");
    bench.write(List.of(), id, put);
    assertEquals(
        1, written(bench.at(WINDOW.minusNanos(1)).write(List.of(), id, put)).firstRevision());
    assertEquals(2, written(bench.at(WINDOW).write(List.of(), id, put)).firstRevision());
  }

  @Test
  void shouldCheckTheLastMessageIdCondition() {
    bench.write(List.of(), new MessageId.Foreign("x"), put);
    var last = List.<Condition>of(new Condition.LastMessageId("x"));
    written(bench.write(last, MessageId.NONE, put));
    assertRefused(Refusal.Code.CONDITION_FAILED, bench.write(last, MessageId.NONE, put));
  }

  @Test
  void shouldAnswerRetriesAfterARestartFromASnapshot() throws IOException {
    Outcome refused = bench.write(List.of(new Condition.KeyAt("a", 5)), request(1, 0), put);
    bench.write(absent, request(2, 0), put);
    var snapshot = new ByteArrayOutputStream();
    bench.machine.capture().writeTo(snapshot);
    bench.machine.restore(new ByteArrayInputStream(snapshot.toByteArray()));
    assertEquals(refused, bench.write(List.of(new Condition.KeyAt("a", 5)), request(1, 0), put));
    assertEquals(1, written(bench.write(absent, request(2, 0), put)).firstRevision());
  }

  private static MessageId request(long sequence, long settledBelow) {
    return new MessageId.Request("client", sequence, settledBelow);
  }

  private static Outcome.Written written(Outcome outcome) {
    return assertInstanceOf(Outcome.Written.class, outcome);
  }
}
