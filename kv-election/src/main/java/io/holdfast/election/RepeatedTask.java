package io.holdfast.election;

import io.holdfast.locks.Hold;

/** One batch of the work on a partition; see {@link PartitionSet#repeat}. */
@FunctionalInterface
public interface RepeatedTask {
  /**
   * Does one batch of work. The calls for one partition never overlap, but may use different
   * threads. After an exception, the next call follows a pause that grows from 1% of the lease TTL
   * to the full TTL. If all calls of a worker keep failing while those of another succeed, its
   * partitions move.
   *
   * <p>The calls of one ownership share the hold, so {@link Hold#onLost} here adds a listener at
   * every call. Check {@link Hold#held} instead.
   *
   * @param partition the partition's name
   * @param hold the ownership; fence writes with its {@linkplain Hold#token token}
   * @return true to be called again immediately, or false if there was nothing to do
   * @throws Exception if the batch fails
   */
  boolean run(String partition, Hold hold) throws Exception;
}
