package io.holdfast.election;

import io.holdfast.locks.Hold;

/** Long-running work that asks when to stop; see {@link PartitionSet#runUntilStopped}. */
@FunctionalInterface
public interface StoppableTask {
  /** Tells a task when to stop. Thread-safe. */
  interface Stop {
    /** {@return whether the partition is moving, the worker is closing, or the hold is lost} */
    boolean requested();
  }

  /**
   * Works on a partition until a stop is requested. Unless the hold is lost, the task then has the
   * {@linkplain PartitionSet#gracePeriod grace period} to save its progress without an interrupt. A
   * task that ends earlier runs again, as a {@link PartitionTask} does.
   *
   * @param partition the partition's name
   * @param hold the ownership; fence writes with its {@linkplain Hold#token token}
   * @param stop tells the task when to return
   * @throws Exception if the task fails
   */
  void run(String partition, Hold hold, Stop stop) throws Exception;
}
