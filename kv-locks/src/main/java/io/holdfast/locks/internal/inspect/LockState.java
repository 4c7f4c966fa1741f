package io.holdfast.locks.internal.inspect;

import io.holdfast.kv.internal.LockLayout;
import io.holdfast.kv.internal.LockLayout.Purpose;
import java.util.List;
import java.util.stream.Stream;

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

  /**
   * Returns the purpose that a holder or waiter records. Older clients record none, so a mutex in
   * the default bucket of elections counts as an election.
   */
  public Purpose purposeIn(String bucket) {
    boolean election = kind == Kind.MUTEX && bucket.equals(LockLayout.ELECTIONS_BUCKET);
    return Stream.concat(holders.stream(), waiters.stream())
        .flatMap(party -> Purpose.in(party.entry().headers()).stream())
        .findFirst()
        .orElse(election ? Purpose.ELECTION : Purpose.LOCK);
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
