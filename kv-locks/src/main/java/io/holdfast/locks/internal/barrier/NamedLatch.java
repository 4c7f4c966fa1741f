package io.holdfast.locks.internal.barrier;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.locks.Latch;
import io.holdfast.locks.internal.protocol.LockKeys;

/** The name, key and initial count of a latch. */
public record NamedLatch(String name, String key, int count) {
  /** Validates the name and the count. */
  public static NamedLatch of(String name, int count) {
    String key = "latch." + LockKeys.token(name);
    if (count < 1 || count > Latch.MAX_COUNT) {
      throw new InvalidArgumentException(
          "latch '" + name + "' must have a count of 1 to " + Latch.MAX_COUNT + ", got " + count);
    }
    return new NamedLatch(name, key, count);
  }

  @Override
  public String toString() {
    return "latch '" + name + "'";
  }
}
