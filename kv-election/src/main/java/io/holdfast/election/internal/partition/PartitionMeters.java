package io.holdfast.election.internal.partition;

import io.holdfast.election.Leadership;
import io.holdfast.election.internal.SharedMeters;
import io.holdfast.election.internal.UsedMeters;
import io.holdfast.kv.internal.MeterSet;
import io.holdfast.locks.LocksOptions;
import io.holdfast.locks.LossReason;
import io.micrometer.core.instrument.Counter;
import java.util.Set;

/** The meters of the sets that have a worker. Partitions are too many to be tags. Thread-safe. */
final class PartitionMeters implements WorkerListener {
  private record OfSet(Counter acquired, Counter lost, Counter failures) {}

  private final UsedMeters<Worker, OfSet> used;

  private PartitionMeters(LocksOptions options) {
    this.used = new UsedMeters<>(options, "set", PartitionMeters::register);
  }

  /** Creates the listener. The options must have a registry. */
  static WorkerListener of(LocksOptions options) {
    return new PartitionMeters(options);
  }

  private static OfSet register(SharedMeters shared, Set<Worker> workers) {
    MeterSet meters = shared.set;
    shared.gauge(
        "holdfast.partitions.assigned",
        "Partitions assigned to this process",
        Long::sum,
        () -> workers.stream().mapToInt(Worker::assigned).sum());
    shared.gauge(
        "holdfast.partitions.owned",
        "Partitions that this process owns",
        Long::sum,
        () -> workers.stream().mapToInt(worker -> worker.owned().size()).sum());
    return new OfSet(
        meters.counter("holdfast.partitions.acquired", "Ownerships that began"),
        meters.counter("holdfast.partitions.lost", "Ownerships that ended by loss, not by a move"),
        meters.counter("holdfast.partitions.failures", "Tasks that threw an exception"));
  }

  @Override
  public void started(Worker worker) {
    used.use(worker.set(), worker);
  }

  @Override
  public void closed(Worker worker) {
    used.release(worker.set(), worker);
  }

  @Override
  public void acquired(String set, Leadership term) {
    used.find(set).map(OfSet::acquired).ifPresent(Counter::increment);
    term.onLost(reason -> lost(set, reason));
  }

  private void lost(String set, LossReason reason) {
    if (!(reason instanceof LossReason.Closed)) {
      used.find(set).map(OfSet::lost).ifPresent(Counter::increment);
    }
  }

  @Override
  public void taskFailed(String set) {
    used.find(set).map(OfSet::failures).ifPresent(Counter::increment);
  }

  @Override
  public void close() {
    used.close();
  }
}
