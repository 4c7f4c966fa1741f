package io.holdfast.schedule;

import java.util.List;

/**
 * The stored status of a job. Immutable.
 *
 * @param job the job's name
 * @param paused whether scheduled runs are suspended
 * @param runs the stored runs, newest first; see {@link Job#keeping}
 */
public record JobStatus(String job, boolean paused, List<Run> runs) {
  /** Creates a status with a copy of the runs. */
  public JobStatus {
    runs = List.copyOf(runs);
  }
}
