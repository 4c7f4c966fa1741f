package io.holdfast.locks.internal.barrier;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.locks.CyclicBarrier;
import io.holdfast.locks.internal.protocol.LockKeys;

/**
 * The name, size and keys of a barrier.
 *
 * @param root the key prefix, ending in a dot
 * @param parties the number of participants per round
 */
public record NamedBarrier(String name, String root, int parties) {
  /** Validates the name and the number of parties. */
  public static NamedBarrier of(String name, int parties) {
    String root = "barrier." + LockKeys.token(name) + '.';
    if (parties < 1 || parties > CyclicBarrier.MAX_PARTIES) {
      throw new InvalidArgumentException(
          "barrier '"
              + name
              + "' must have 1 to "
              + CyclicBarrier.MAX_PARTIES
              + " participants, got "
              + parties);
    }
    return new NamedBarrier(name, root, parties);
  }

  /** Returns the key that counts arrivals. */
  String round() {
    return root + "round";
  }

  /** Returns the key of a waiting participant. */
  String waiting(String id) {
    return root + "waiting." + id;
  }

  @Override
  public String toString() {
    return "barrier '" + name + "'";
  }
}
