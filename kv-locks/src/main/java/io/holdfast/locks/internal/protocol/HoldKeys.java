package io.holdfast.locks.internal.protocol;

import io.holdfast.kv.LeaseRef;
import io.holdfast.kv.Operation;
import java.util.List;

/** The keys of one hold and its ticket. */
public interface HoldKeys {
  /** Returns the unescaped lock name. */
  String name();

  /** Returns the key that records the holder. */
  String lock();

  /** Returns the keys of the further permits of a hold, which are written and removed with it. */
  default List<String> extraPermits() {
    return List.of();
  }

  /** Returns the key of the attempt's ticket. Any entry or marker there seals the attempt. */
  String ticket(LeaseRef lease, String attempt);

  /** Returns the operation that releases the hold. */
  Operation release();

  /**
   * Returns the operation that releases to a waiter of {@code session}, if the lock type supports
   * that.
   */
  default Operation releaseTo(LeaseRef session) {
    return release();
  }
}
