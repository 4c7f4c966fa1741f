package io.holdfast.console.internal.inspect;

import java.util.List;

/**
 * A lock of any kind at one revision. Immutable.
 *
 * @param holders the holders, in grant order
 * @param waiters the waiters, in arrival order
 */
public record LockState(String name, Kind kind, List<LockEntry> holders, List<LockEntry> waiters) {
  public LockState {
    holders = List.copyOf(holders);
    waiters = List.copyOf(waiters);
  }

  /** The kinds of lock. Each has its own namespace. */
  public enum Kind {
    MUTEX("mutex"),
    READ_WRITE("read-write lock"),
    SEMAPHORE("semaphore");

    private final String label;

    Kind(String label) {
      this.label = label;
    }

    public String label() {
      return label;
    }
  }
}
