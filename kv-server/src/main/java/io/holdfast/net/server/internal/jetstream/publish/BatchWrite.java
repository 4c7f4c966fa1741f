package io.holdfast.net.server.internal.jetstream.publish;

import io.holdfast.kv.Condition;
import io.holdfast.kv.Operation;
import io.holdfast.kv.Operation.Rollup;
import io.holdfast.kv.internal.MessageId;
import io.holdfast.kv.internal.engine.command.Command;
import io.holdfast.kv.internal.engine.command.LeaseTime;
import io.holdfast.net.internal.wire.Subjects;
import io.holdfast.net.server.internal.jetstream.wire.ApiError;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Combines the messages of an atomic batch into one write. Conditions see the state before the
 * batch, so they must not depend on an earlier message in it.
 */
final class BatchWrite {
  private final List<Condition> conditions = new ArrayList<>();
  private final List<Operation> operations = new ArrayList<>();
  private final Set<String> keys = new HashSet<>();

  private BatchWrite() {}

  /**
   * Combines single-operation writes.
   *
   * @throws ApiError 10164, 10177 or 10111 if a message is not allowed in a batch or at its
   *     position
   */
  static Command.Write of(List<Command.Write> messages) {
    var batch = new BatchWrite();
    Command.Write last = messages.get(messages.size() - 1);
    messages.subList(0, messages.size() - 1).forEach(BatchWrite::rejectCommitOnlyHeaders);
    for (Command.Write message : messages) {
      message.conditions().forEach(batch::add);
      message.operations().forEach(batch::add);
    }
    return new Command.Write(
        last.bucket(), batch.conditions, batch.operations, last.id(), last.notAfter());
  }

  /** Only the last message may set an id or timeout, because the combined write has one of each. */
  private static void rejectCommitOnlyHeaders(Command.Write message) {
    if (message.id() instanceof MessageId.Foreign) {
      throw unsupported("Nats-Msg-Id");
    }
    if (message.id() instanceof MessageId.Request) {
      throw unsupported("Holdfast-Request");
    }
    if (!message.notAfter().equals(LeaseTime.NEVER)) {
      throw unsupported("Holdfast-Timeout");
    }
  }

  private static ApiError unsupported(String header) {
    return new ApiError(400, 10177, "atomic publish unsupported header used: " + header);
  }

  private void add(Condition condition) {
    if (condition instanceof Condition.LastMessageId) {
      throw unsupported("Nats-Expected-Last-Msg-Id");
    }
    boolean changed =
        switch (condition) {
          case Condition.BucketAt _ -> !operations.isEmpty();
          case Condition.KeyAt at -> keys.contains(at.key());
          case Condition.KeyUntraced untraced -> keys.contains(untraced.key());
          case Condition.KeyAbsent absent -> keys.contains(absent.key());
          case Condition.NewestMatching matching ->
              keys.stream().anyMatch(key -> Subjects.matches(matching.filter(), key));
          default ->
              throw new IllegalStateException("unexpected condition in a publish: " + condition);
        };
    if (changed) {
      throw new ApiError(400, 10164, "wrong last sequence");
    }
    conditions.add(condition);
  }

  private void add(Operation operation) {
    boolean rollsUpAll = operation instanceof Operation.Put put && put.rollup() == Rollup.BUCKET;
    boolean rollsUpKey =
        operation instanceof Operation.Purge
            || (operation instanceof Operation.Put one && one.rollup() == Rollup.KEY);
    if (rollsUpAll && !operations.isEmpty()) {
      throw new ApiError(500, 10111, "batch rollup all invalid");
    }
    if (rollsUpKey && keys.contains(operation.key())) {
      throw new ApiError(500, 10111, "batch rollup sub invalid");
    }
    keys.add(operation.key());
    operations.add(operation);
  }
}
