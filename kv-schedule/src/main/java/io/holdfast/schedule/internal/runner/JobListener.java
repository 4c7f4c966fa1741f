package io.holdfast.schedule.internal.runner;

import java.time.Duration;

/**
 * Receives one job's events for metrics. Methods must be thread-safe, return quickly and not throw.
 */
public interface JobListener {
  /** Ignores all events. */
  JobListener NONE = new JobListener() {};

  /** How a run ended. */
  enum Result {
    SUCCEEDED,
    FAILED,
    /** The run stopped after an interrupt. */
    INTERRUPTED
  }

  /** Called when a run starts, with the delay since its scheduled time. */
  default void started(Duration late) {}

  /** Called instead of {@link #started} for a further attempt, whose delay is intended. */
  default void retried() {}

  /** Called when a failure is recorded that no attempt follows. */
  default void gaveUp() {}

  /** Called when a run ends. */
  default void ended(Result how, Duration took) {}

  /** Called once for a run that is still active when a later tick is due. */
  default void overran() {}

  /** Called when a run reaches its time limit, whether or not it then stops. */
  default void exceededLimit() {}

  /** Called when ticks are skipped. */
  default void skipped(int ticks) {}

  /** Called when the job has been removed and its last run has ended. */
  default void removed() {}
}
