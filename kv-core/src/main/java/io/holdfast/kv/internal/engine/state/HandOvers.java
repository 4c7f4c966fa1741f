package io.holdfast.kv.internal.engine.state;

import io.holdfast.kv.Headers;
import io.holdfast.kv.Operation;
import io.holdfast.kv.Operation.Rollup;
import io.holdfast.kv.Ttl;
import io.holdfast.kv.internal.engine.command.Command;
import io.holdfast.kv.internal.engine.table.StoredEntry;
import java.util.ArrayList;
import java.util.List;

/**
 * Expands a hand-over into a put and a delete, or a purge, so that the usual checks and limits
 * apply. Called on the apply thread.
 */
final class HandOvers {
  private HandOvers() {}

  /** Returns {@code write} with any hand-over expanded. */
  static Command.Write resolved(Command.Write write, BucketState bucket) {
    List<Operation> asked = write.operations();
    for (int i = 0; i < asked.size(); i++) {
      if (asked.get(i) instanceof Operation.HandOver) {
        var operations = new ArrayList<Operation>();
        asked.forEach(operation -> resolve(operation, bucket, operations));
        return new Command.Write(
            write.bucket(), write.conditions(), operations, write.id(), write.notAfter());
      }
    }
    return write;
  }

  private static void resolve(Operation operation, BucketState bucket, List<Operation> into) {
    if (!(operation instanceof Operation.HandOver handOver)) {
      into.add(operation);
      return;
    }
    StoredEntry first = bucket.order.oldestOwnedUnder(handOver.queue());
    if (first == null) {
      into.add(new Operation.Purge(handOver.key(), Headers.NONE, handOver.freedTtl()));
      return;
    }
    into.add(
        new Operation.Put(
            handOver.key(),
            first.value(),
            first.headers(),
            Ttl.NONE,
            first.owner().orElse(null),
            Rollup.NONE));
    into.add(new Operation.Delete(first.key(), handOver.headers(), handOver.ttl()));
  }
}
