package io.holdfast.kv.internal.engine.state;

import io.holdfast.kv.internal.engine.command.Command;
import io.holdfast.kv.internal.engine.command.Outcome;
import io.holdfast.kv.internal.engine.command.Refusal;
import io.holdfast.kv.internal.engine.table.EntryTable;
import io.holdfast.kv.internal.engine.table.StoredConsumer;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The durable consumers of one bucket. A position never moves back, so a deposed leader's late
 * update is harmless.
 */
final class StoredConsumers {
  static final int MAX_PER_BUCKET = 1024;

  /**
   * The quota charge for a consumer apart from its configuration, which covers the running consumer
   * too.
   */
  private static final int OVERHEAD_BYTES = 2048;

  private final EntryTable table;
  private final Quota quota;
  private final Map<String, StoredConsumer> byName = new ConcurrentHashMap<>();
  private long bytes;

  StoredConsumers(EntryTable table, Quota quota) {
    this.table = table;
    this.quota = quota;
  }

  long bytes() {
    return bytes;
  }

  SortedMap<String, StoredConsumer> capture() {
    return new TreeMap<>(byName);
  }

  void restore(Map<String, StoredConsumer> captured) {
    byName.putAll(captured);
    captured.values().forEach(each -> bytes += size(each));
    table.consumers(byName);
  }

  Outcome apply(Command.SetConsumer command) {
    String name = command.name();
    StoredConsumer given = command.consumer();
    StoredConsumer before = byName.get(name);
    boolean creates = command.action() == Command.SetConsumer.Action.CREATE;
    if (before == null
        ? !creates
        : creates || before.createdEpochNanos() != given.createdEpochNanos()) {
      return new Outcome.Refused(Refusal.of(Refusal.Code.CONDITION_FAILED, name));
    }
    StoredConsumer after =
        command.action() == Command.SetConsumer.Action.DELETE ? null : merge(before, given);
    long growth = size(after) - size(before);
    Refusal refusal =
        creates && byName.size() >= MAX_PER_BUCKET
            ? Refusal.of(Refusal.Code.BUCKET_FULL, name)
            : quota.refusal(command.bucket(), growth);
    if (refusal != null) {
      return new Outcome.Refused(refusal);
    }
    if (after == null) {
      byName.remove(name);
    } else {
      byName.put(name, after);
    }
    bytes += growth;
    table.consumers(byName);
    return new Outcome.BucketReady(table.id().incarnation(), false);
  }

  private static StoredConsumer merge(@Nullable StoredConsumer before, StoredConsumer given) {
    return before == null
        ? given
        : before.with(
            given.config().isEmpty() ? before.config() : given.config(),
            Math.max(before.delivered(), given.delivered()),
            Math.max(before.position(), given.position()));
  }

  private static long size(@Nullable StoredConsumer consumer) {
    return consumer == null ? 0 : OVERHEAD_BYTES + 2L * consumer.config().length();
  }
}
