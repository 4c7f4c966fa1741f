package io.holdfast.election;

import java.time.Duration;

/** A named set of partitions, as this process knows it. Immutable. */
public interface PartitionSet {
  /**
   * Returns a set whose worker has a stable name. When that worker stops or crashes, its partitions
   * wait for it without an owner, so a restart moves nothing. Two live workers with one name share
   * one assignment.
   *
   * @param member a name that this process keeps across restarts, such as that of a StatefulSet's
   *     pod
   * @param restartDelay how long the partitions wait after the worker has left or its lease has
   *     expired; zero to one day
   * @return the set
   * @throws io.holdfast.kv.InvalidArgumentException if the name or the delay is invalid
   */
  PartitionSet as(String member, Duration restartDelay);

  /**
   * Starts a worker in the background. It receives an even share of the partitions, and runs {@code
   * task} on a thread of its own for each one. The first share arrives once no worker has joined
   * for 3 seconds, or less with a short lease TTL, so that processes that start together cause one
   * assignment.
   *
   * @param task the work on one partition
   * @return the worker
   * @throws io.holdfast.kv.UnavailableException if the client is closed
   */
  PartitionWorker run(PartitionTask task);
}
