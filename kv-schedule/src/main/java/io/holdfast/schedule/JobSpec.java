package io.holdfast.schedule;

import io.holdfast.kv.InvalidArgumentException;
import java.time.Duration;

/**
 * The definition of a job, as the scheduler sees it. Immutable.
 *
 * @param reruns whether an unfinished run is repeated
 * @param kept the number of past runs to store
 */
record JobSpec(
    String name,
    Ticks ticks,
    Running.Starter starter,
    boolean reruns,
    Duration startingDeadline,
    int kept) {
  private static final int LONGEST_NAME = 100;

  /** Validates and returns a job name. */
  static String checkName(String name) {
    if (!name.matches("[A-Za-z0-9_-]{1," + LONGEST_NAME + "}")) {
      throw new InvalidArgumentException(
          "job name '" + name + "' must be 1 to " + LONGEST_NAME + " letters, digits, '-' or '_'");
    }
    return name;
  }
}
