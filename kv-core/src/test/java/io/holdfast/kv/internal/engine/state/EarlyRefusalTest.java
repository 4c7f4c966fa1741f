package io.holdfast.kv.internal.engine.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.Condition;
import io.holdfast.kv.Operation;
import io.holdfast.kv.internal.MessageId;
import io.holdfast.kv.internal.engine.command.Command;
import io.holdfast.kv.internal.engine.command.LeaseTime;
import io.holdfast.kv.internal.engine.command.Outcome;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A batch may be rejected without a log entry only if applying it would change nothing. */
class EarlyRefusalTest {
  private static final LeaseTime NOW = new LeaseTime(Duration.ofSeconds(5).toNanos());

  private final StateFixture state = StateFixture.plain();
  private final long revision = state.put("k", "v");

  private static Command write(List<Condition> conditions, MessageId id, LeaseTime notAfter) {
    var put = Operation.Put.of("k", Bytes.EMPTY);
    return new Command.Write(StateFixture.BUCKET, conditions, List.of(put), id, notAfter);
  }

  private static Command update(long expected, MessageId id) {
    return write(List.of(new Condition.KeyAt("k", expected)), id, LeaseTime.NEVER);
  }

  @Test
  void shouldRejectStaleAndLateWritesAsApplyingThemWould() {
    var batch =
        List.of(
            update(revision + 1, MessageId.NONE),
            write(List.of(), MessageId.NONE, new LeaseTime(1)));

    List<Outcome> early = state.machine.refusals(NOW, batch);

    assertEquals(state.at(Duration.ofNanos(NOW.nanos())).apply(batch), early);
  }

  @Test
  void shouldLeaveABatchToTheLogIfOneWriteWouldSucceed() {
    var batch = List.of(update(revision + 1, MessageId.NONE), update(revision, MessageId.NONE));

    assertNull(state.machine.refusals(NOW, batch));
  }

  @Test
  void shouldNotRejectTheRetryOfAnAppliedWrite() {
    Command update = update(revision, new MessageId.Request("client", 1, 0));
    state.apply(update);

    assertNull(state.machine.refusals(NOW, List.of(update)));
  }
}
