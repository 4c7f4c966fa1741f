package io.holdfast.locks;

import io.holdfast.kv.FencingToken;
import java.util.List;

/**
 * The result of {@link Locks#drain}.
 *
 * @param left the holds that were not released in time and were lost, oldest first
 */
public record DrainReport(List<Left> left) {
  /** Creates a report with an immutable copy of the list. */
  public DrainReport {
    left = List.copyOf(left);
  }

  /**
   * A hold that was not released in time.
   *
   * @param lock the lock name
   * @param token the fencing token of the hold
   */
  public record Left(String lock, FencingToken token) {}

  /** {@return whether all holds were released in time} */
  public boolean isComplete() {
    return left.isEmpty();
  }
}
