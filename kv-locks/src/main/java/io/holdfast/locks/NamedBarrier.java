package io.holdfast.locks;

import io.holdfast.kv.InvalidArgumentException;

/**
 * A barrier as its callers name it, and its keys, as {@code docs/lock-protocol.md} lays them out.
 * Immutable.
 *
 * @param root what all keys begin with; ends in a dot
 * @param parties how many go on together
 */
record NamedBarrier(String name, String root, int parties) {
  /**
   * Makes no call to the store.
   *
   * @throws InvalidArgumentException when the name or the number is out of range
   */
  static NamedBarrier of(String name, int parties) {
    String root = "barrier." + LockKeys.token(name) + '.';
    if (parties < 1 || parties > CyclicBarrier.MAX_PARTIES) {
      throw new InvalidArgumentException(
          "barrier '"
              + name
              + "' must be for 1 to "
              + CyclicBarrier.MAX_PARTIES
              + " participants, got "
              + parties);
    }
    return new NamedBarrier(name, root, parties);
  }

  /** The key that says how many have come. */
  String round() {
    return root + "round";
  }

  /** The key of one that waits. */
  String waiting(String id) {
    return root + "waiting." + id;
  }

  /** As error texts call it. */
  @Override
  public String toString() {
    return "barrier '" + name + "'";
  }
}
