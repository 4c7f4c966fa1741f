package io.holdfast.election.internal.partition;

import io.holdfast.election.LeaderTask;
import io.holdfast.election.PartitionSet;
import io.holdfast.election.PartitionTask;
import io.holdfast.election.PartitionWorker;
import io.holdfast.election.RunPolicy;
import io.holdfast.election.internal.MutexLeadership;
import io.holdfast.election.internal.PartitionHold;
import io.holdfast.election.internal.TermHandler;
import io.holdfast.election.internal.TermTask;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.time.DurationText;
import io.holdfast.locks.internal.protocol.GroupKeys;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A set whose workers run a blocking task for each partition.
 *
 * @param member the stable name, or null for a random ID
 */
record TaskSet(
    PartitionClient client,
    PartitionKeys keys,
    Set<String> partitions,
    @Nullable String member,
    Duration restartDelay)
    implements PartitionSet {
  @Override
  public PartitionSet as(String name, Duration delay) {
    var unused = GroupKeys.of(keys.set()).key(name);
    if (delay.isNegative() || delay.compareTo(PartitionList.MAX_RESTART_DELAY) > 0) {
      throw new InvalidArgumentException(
          "restart delay must be zero to one day, got " + DurationText.of(delay));
    }
    return new TaskSet(client, keys, partitions, name, delay);
  }

  @Override
  public PartitionWorker run(PartitionTask task) {
    Objects.requireNonNull(task);
    String id = member == null ? client.newId() : member;
    var spec =
        new WorkerSpec(
            id, restartDelay, Bytes.utf8(id), partitions, partition -> work(task, partition));
    Worker worker = client.newWorker(keys, spec);
    worker.start();
    return worker;
  }

  private TermHandler work(PartitionTask task, String partition) {
    WorkerListener events = client.events(keys);
    LeaderTask run =
        term -> {
          try {
            PartitionHold.run(task, partition, MutexLeadership.holdOf(term));
          } catch (Throwable failure) {
            if (term.isLeader()) {
              events.taskFailed();
            }
            throw failure;
          }
        };
    // A task may save its progress before a move, so the safety margin is too short a grace.
    var policy =
        RunPolicy.DEFAULT
            .whenReturned(RunPolicy.Then.RUN_AGAIN)
            .whenFailed(RunPolicy.Then.RUN_AGAIN)
            .grace(client.options().leaseTtl());
    return new TermTask(run, policy, client.options());
  }

  @Override
  public String toString() {
    return "PartitionSet[" + keys.set() + "]";
  }
}
