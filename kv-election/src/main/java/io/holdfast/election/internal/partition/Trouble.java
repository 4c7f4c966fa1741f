package io.holdfast.election.internal.partition;

import java.util.Locale;

/**
 * Why the work on a partition does not run, for operators.
 *
 * @param reason a clause about the partition; it contains users' text, which may include secrets
 */
public record Trouble(Cause cause, String reason) {
  /** The kinds of trouble. */
  public enum Cause {
    /** The task keeps throwing. */
    FAILING,
    /** The task does not stop, so the partition cannot move or end. */
    STUCK,
    /** Nothing has failed, but the work has not advanced for a long time. */
    STALLED;

    /** Returns the name in JSON. */
    public String id() {
      return name().toLowerCase(Locale.ROOT);
    }
  }
}
