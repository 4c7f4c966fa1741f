package io.holdfast.locks.internal.hold;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.LeaseRef;
import io.holdfast.locks.ReleaseOutcome;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The stored entry of a hold. Implementations differ by store type. Confined to the session's
 * mailbox.
 */
public interface HoldEntry {
  /**
   * Publishes the holder's value.
   *
   * @param held checked before each attempt
   * @param failed receives the error, or null if the lock is no longer held
   */
  void publish(
      Bytes value, BooleanSupplier held, Runnable done, Consumer<@Nullable Throwable> failed);

  /** Selects a waiter of {@code session} as the successor, if the store supports that. */
  void chooseSuccessor(LeaseRef session);

  /** Skips the minimum hold time because the lock was never used. */
  void skipMinimumTime();

  /**
   * Starts the release unless it has already started.
   *
   * @param refused called when the store rejects it; retries continue
   */
  void startRelease(Consumer<ReleaseOutcome> done, Consumer<Throwable> refused);
}
