package io.holdfast.election.internal.partition;

import io.holdfast.election.StoppableTask;
import io.holdfast.locks.Hold;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * An application's task, in any of its three forms.
 *
 * @param idlePause the pause after a call without work, or null if the task is long-running
 * @param needsInterrupt whether only an interrupt tells the task to stop
 * @param grace the time that the task gets to stop, and again after each interrupt
 * @param graceIsSet whether the application chose the grace period, so that a drain keeps to it
 */
record TaskForm(
    Call call,
    @Nullable Duration idlePause,
    boolean needsInterrupt,
    Duration grace,
    boolean graceIsSet) {
  /** Calls the task once, and returns whether it did any work. */
  interface Call {
    boolean run(String partition, Hold hold, StoppableTask.Stop stop) throws Exception;
  }

  /** Returns whether one call lasts for the whole term, instead of being repeated. */
  boolean isLongRunning() {
    return idlePause == null;
  }
}
