package io.holdfast.kv.internal.engine.state;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.Operation;
import io.holdfast.kv.internal.BinaryReader;
import io.holdfast.kv.internal.BinaryWriter;
import io.holdfast.kv.internal.engine.command.Command;
import io.holdfast.kv.internal.engine.command.Command.SetConsumer.Action;
import io.holdfast.kv.internal.engine.command.CommandCodec;
import io.holdfast.kv.internal.engine.command.Outcome;
import io.holdfast.kv.internal.engine.command.Refusal;
import io.holdfast.kv.internal.engine.table.StoredConsumer;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ImportAndConsumerTest {
  private static final long CREATED = 7;
  private static final StoredConsumer CONSUMER =
      new StoredConsumer(CREATED, Bytes.utf8("{}"), /* newestOnlyUpTo= */ 3, 0, 0);
  private final StateFixture state =
      StateFixture.with(BucketConfig.builder(StateFixture.BUCKET).ttl(Duration.ofSeconds(60)));

  /** Applies a command as it would come back from the log. */
  private Outcome apply(Command command) {
    var out = new BinaryWriter(64);
    CommandCodec.write(out, command);
    Command decoded =
        CommandCodec.read(new BinaryReader("command", ByteBuffer.wrap(out.toArray())));
    assertEquals(command, decoded);
    return state.apply(decoded);
  }

  private Outcome set(String name, Action action, StoredConsumer consumer) {
    return apply(new Command.SetConsumer(StateFixture.BUCKET, name, action, consumer));
  }

  private static Command importIntoEmptyBucket(Command.Import.Item item, long upTo) {
    return new Command.Import(StateFixture.BUCKET, /* mirror= */ false, 0, upTo, List.of(item));
  }

  @Test
  void shouldImportAnEntryOnceAndKeepItsAge() {
    long created = state.machine.wallTime().epochNanos() - Duration.ofSeconds(50).toNanos();
    long revision = 4_000_000;
    long lastRevision = 5_000_000;
    var item = new Command.Import.Item(revision, created, Operation.Put.of("k", Bytes.EMPTY));
    var command = importIntoEmptyBucket(item, lastRevision);
    apply(command);

    StateFixture.assertRefused(Refusal.Code.CONDITION_FAILED, apply(command));
    assertEquals(revision, state.latest("k").revision());
    assertEquals(lastRevision + 1, state.put("next", "v"));
    assertEquals(0, state.tick(Duration.ofSeconds(9)));
    assertEquals(1, state.tick(Duration.ofSeconds(11)));
  }

  @Test
  void shouldRejectAnImportThatBreaksALimitOfTheBucket() {
    var small = StateFixture.with(BucketConfig.builder(StateFixture.BUCKET).maxValueBytes(4));
    var item = new Command.Import.Item(1, 0, Operation.Put.of("k", Bytes.utf8("too long")));

    Outcome outcome = small.apply(importIntoEmptyBucket(item, 1));

    StateFixture.assertRefused(Refusal.Code.VALUE_TOO_LARGE, outcome);
    assertEquals(1, small.put("k", "v"));
  }

  @Test
  void shouldKeepTheHighestConsumerPositionInASnapshot() throws IOException {
    set("c", Action.CREATE, CONSUMER);
    set("c", Action.UPDATE, CONSUMER.with(Bytes.EMPTY, 5, 9));
    set("c", Action.UPDATE, CONSUMER.with(Bytes.EMPTY, 2, 4));
    var predecessor = new StoredConsumer(CREATED - 1, Bytes.EMPTY, 0, 99, /* position= */ 99);
    StateFixture.assertRefused(Refusal.Code.CONDITION_FAILED, set("c", Action.UPDATE, predecessor));

    var snapshot = new ByteArrayOutputStream();
    state.machine.capture().writeTo(snapshot);
    var restored = new StateMachine();
    restored.restore(new ByteArrayInputStream(snapshot.toByteArray()));

    assertEquals(
        Map.of("c", CONSUMER.with(CONSUMER.config(), 5, 9)),
        restored.view().bucket(StateFixture.BUCKET).consumers());
    assertEquals(state.machine.usedBytes(), restored.usedBytes());
  }

  @Test
  void shouldLimitTheNumberOfConsumersPerBucket() {
    for (int i = 0; i < StoredConsumers.MAX_PER_BUCKET; i++) {
      set("c" + i, Action.CREATE, CONSUMER);
    }
    StateFixture.assertRefused(Refusal.Code.BUCKET_FULL, set("more", Action.CREATE, CONSUMER));

    set("c0", Action.DELETE, CONSUMER);
    apply(new Command.SetQuota(state.machine.usedBytes()));
    StateFixture.assertRefused(Refusal.Code.QUOTA_EXCEEDED, set("more", Action.CREATE, CONSUMER));
  }
}
