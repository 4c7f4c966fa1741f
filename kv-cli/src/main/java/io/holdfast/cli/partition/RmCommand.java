package io.holdfast.cli.partition;

import io.holdfast.cli.support.Fields;
import io.holdfast.election.internal.partition.PartitionKeys;
import io.holdfast.election.internal.partition.PartitionReport;
import io.holdfast.kv.AlreadyExistsException;
import io.holdfast.kv.Bucket;
import io.holdfast.kv.Condition;
import io.holdfast.kv.Headers;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.Operation;
import io.holdfast.kv.Transaction;
import io.holdfast.locks.internal.protocol.LockKeys;
import io.holdfast.locks.internal.protocol.MarkerTimes;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Deletes the stored shares of a set that has no workers. */
@Command(
    name = "rm",
    description =
        "Forget a retired set, so that 'status' stops reporting it. Refused while it has workers.")
final class RmCommand extends SetCommand {
  @Parameters(paramLabel = "SET", description = "The set.")
  private String name = "";

  @Override
  protected void with(KeyValueStore store) throws InterruptedException {
    List<PartitionReport> sets = named(store, name);
    if (sets.size() > 1) {
      throw new InvalidArgumentException(
          "partition set '%s' is in the buckets %s: choose one with --bucket"
              .formatted(name, sets.stream().map(PartitionReport::bucket).toList()));
    }
    Bucket bucket = store.bucket(sets.get(0).bucket());
    var noPlanner = new Condition.KeyAbsent(LockKeys.of(name).lock());
    for (String share : bucket.keys(PartitionKeys.of(name).plans()).items()) {
      var purge = new Operation.Purge(share, Headers.NONE, MarkerTimes.SETTLING);
      if (bucket.commit(Transaction.when(noPlanner).then(purge).build())
          instanceof Transaction.Result.Refused) {
        throw new AlreadyExistsException(
            "cannot forget partition set '" + name + "': it has workers; stop them first");
      }
    }
    var fields = new Fields();
    fields.put("bucket", bucket.name());
    fields.put("set", name);
    fields.put("removed", true);
    print("partition set '" + name + "' is forgotten", fields);
  }
}
