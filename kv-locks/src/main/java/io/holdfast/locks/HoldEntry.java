package io.holdfast.locks;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.LeaseRef;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The stored entry of a hold. Implementations differ by store type. Confined to the session's
 * mailbox.
 */
interface HoldEntry {
  /**
   * Publishes the holder's value.
   *
   * @param held checked before each attempt
   * @param failed receives the error, or null if the lock is no longer held
   */
  void show(Bytes value, BooleanSupplier held, Runnable done, Consumer<@Nullable Throwable> failed);

  /** Selects a waiter of {@code session} as the successor, if the store supports that. */
  void giveTo(LeaseRef session);

  /** Skips the minimum hold time because the lock was never used. */
  void withoutRest();

  /**
   * Starts the release unless it has already started.
   *
   * @param refused called when the store rejects it; retries continue
   */
  void giveBack(Consumer<ReleaseOutcome> done, Consumer<Throwable> refused);
}
