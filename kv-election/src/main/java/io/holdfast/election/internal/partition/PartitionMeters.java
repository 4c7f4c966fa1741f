package io.holdfast.election.internal.partition;

import io.holdfast.kv.internal.MeterSet;
import io.holdfast.locks.LocksOptions;
import io.holdfast.locks.LossReason;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.ToIntFunction;

/** The meters of one set in this process. Partitions are too many to be tags. Thread-safe. */
final class PartitionMeters implements WorkerListener {
  private final MeterSet meters;
  private final Set<Worker> workers = ConcurrentHashMap.newKeySet();
  private final Counter acquired;
  private final Counter lost;
  private final Counter failures;

  private PartitionMeters(MeterRegistry registry, String set) {
    meters = new MeterSet(registry, "set", set);
    gauge("holdfast.partitions.assigned", "Partitions assigned to this process", Worker::assigned);
    gauge(
        "holdfast.partitions.owned",
        "Partitions that this process owns",
        worker -> worker.owned().size());
    acquired = meters.counter("holdfast.partitions.acquired", "Ownerships that began");
    lost =
        meters.counter("holdfast.partitions.lost", "Ownerships that ended by loss, not by a move");
    failures = meters.counter("holdfast.partitions.failures", "Tasks that threw an exception");
  }

  /** Registers the meters of a set. The options must have a registry. */
  static WorkerListener of(LocksOptions options, String set) {
    return new PartitionMeters(options.meters().orElseThrow(), set);
  }

  private void gauge(String name, String description, ToIntFunction<Worker> value) {
    meters.gauge(name, description, () -> workers.stream().mapToInt(value).sum());
  }

  @Override
  public void started(Worker worker) {
    workers.add(worker);
  }

  @Override
  public void closed(Worker worker) {
    workers.remove(worker);
  }

  @Override
  public void acquired() {
    acquired.increment();
  }

  @Override
  public void lost(LossReason reason) {
    if (!(reason instanceof LossReason.Closed)) {
      lost.increment();
    }
  }

  @Override
  public void taskFailed() {
    failures.increment();
  }

  @Override
  public void close() {
    meters.removeGauges();
  }
}
