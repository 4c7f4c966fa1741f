package io.holdfast.election.internal;

import org.slf4j.event.Level;

/**
 * What the holder of a mutex is, for log messages.
 *
 * @param lock the name of the mutex
 * @param place where it campaigns, such as "election 'x'"
 * @param level the level at which a new term is logged
 */
public record Role(String lock, String place, Level level) {
  static Role leader(String election) {
    return new Role(election, "election '" + election + "'", Level.INFO);
  }

  /** The worker that assigns the partitions of a set. */
  public static Role planner(String set) {
    return new Role(set, "partition set '" + set + "'", Level.DEBUG);
  }

  /** The owner of a partition. A process may own thousands. */
  public static Role owner(String lock) {
    return new Role(lock, "partition '" + lock + "'", Level.DEBUG);
  }
}
