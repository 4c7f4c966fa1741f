package io.holdfast.election;

import io.holdfast.locks.LocksOptions;
import java.util.Collection;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * This process's part in a {@link PartitionSet}. It receives only partitions that it knows, and a
 * partition exists as long as any worker knows it. Changes take effect in the background.
 * Thread-safe.
 */
public interface PartitionWorker extends AutoCloseable {
  /** {@return the name given to {@link PartitionSet#as}, or else a random ID} */
  String id();

  /** {@return the name of the set} */
  String set();

  /** {@return the partitions that this worker owns at this moment, sorted by name} */
  Set<String> owned();

  /**
   * Makes a partition known to this worker. Idempotent.
   *
   * @param partition a name as for {@link Partitions#of}
   * @throws io.holdfast.kv.InvalidArgumentException if the name is invalid, or there are too many
   */
  void add(String partition);

  /**
   * Makes this worker forget a partition, and stops its task here. It moves to another worker that
   * still knows it. Idempotent.
   *
   * @param partition the partition's name
   */
  void remove(String partition);

  /**
   * Replaces the partitions that this worker knows. Tasks of those that remain continue.
   *
   * @param partitions names as for {@link Partitions#of}
   * @throws io.holdfast.kv.InvalidArgumentException if a name is invalid, or there are too many
   */
  void update(Collection<String> partitions);

  /**
   * Leaves the set and stops the tasks. Each partition moves when its task has returned.
   * Idempotent.
   *
   * @return a future that completes when all partitions are released
   */
  CompletableFuture<Void> closeAsync();

  /**
   * Calls {@link #closeAsync} and waits at most {@link LocksOptions#closeTimeout}, even on an
   * interrupted thread. Closing then continues in the background.
   */
  @Override
  void close();
}
