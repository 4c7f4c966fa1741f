package io.holdfast.election;

import io.holdfast.locks.Hold;

/** The work on one partition; see {@link PartitionSet#run}. */
@FunctionalInterface
public interface PartitionTask {
  /**
   * Works on a partition until the thread is interrupted. If the partition is moving or the worker
   * is closing, the next owner starts after this method has returned. If the hold is lost, the
   * thread is interrupted too. Blocking calls fail on an interrupted thread, so a task that saves
   * its progress should be a {@link StoppableTask}.
   *
   * <p>A task that returns or throws without an interrupt runs again under the same hold, after a
   * pause that grows from 1% of the lease TTL to the full TTL. If all tasks of a worker keep
   * throwing while those of another work, its partitions move.
   *
   * @param partition the partition's name
   * @param hold the ownership; fence writes with its {@linkplain Hold#token token}
   * @throws Exception if the task fails
   */
  void run(String partition, Hold hold) throws Exception;
}
