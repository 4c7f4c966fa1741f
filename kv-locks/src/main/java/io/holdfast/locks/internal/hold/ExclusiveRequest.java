package io.holdfast.locks.internal.hold;

import org.jspecify.annotations.Nullable;

/** A request that a hold can serve while a transaction of the same caller keeps it. */
public interface ExclusiveRequest extends Acquisition.Request {
  /** Returns the key of a mutex or the prefix of a write lock, or null for a shared hold. */
  @Nullable String exclusiveKey();

  /** Applies the request's other options to a hold that has served it. */
  default void applyTo(HeldLock retaken) {}
}
