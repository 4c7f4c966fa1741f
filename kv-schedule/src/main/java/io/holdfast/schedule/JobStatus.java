package io.holdfast.schedule;

import java.util.List;

/**
 * The stored status of a job. Immutable.
 *
 * @param job the job's name
 * @param paused whether scheduled runs are suspended
 * @param runs the stored runs, newest first; see {@link Job#keeping}
 * @param pending the attempts that have yet to start, the earliest due first
 */
public record JobStatus(String job, boolean paused, List<Run> runs, List<PendingAttempt> pending) {
  /** Creates a status with copies of the lists. */
  public JobStatus {
    runs = List.copyOf(runs);
    pending = List.copyOf(pending);
  }
}
