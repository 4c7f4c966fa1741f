package io.holdfast.locks.internal.hold;

import io.holdfast.kv.internal.Closing;
import io.holdfast.kv.internal.logging.Log;
import io.holdfast.locks.Hold;
import io.holdfast.locks.ReleaseOutcome;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/** Bounded waits for a hold, which also work on an interrupted thread. */
public final class HoldWaits {
  private static final Log log = Log.of(HeldLock.class);

  private HoldWaits() {}

  /** Returns whether the hold is held, after waiting at most {@code longest} to be certain. */
  public static boolean awaitHeld(Hold hold, Duration longest) {
    if (hold.held()) {
      return true;
    }
    try {
      Closing.await(() -> HeldLock.whenCertain(hold), longest);
    } catch (TimeoutException | ExecutionException unconfirmed) {
      log.debug("No renewal of lock '{}' was confirmed in time", hold.name(), unconfirmed);
    }
    return hold.held();
  }

  /** Waits at most {@code longest} for a release, and logs failures instead of throwing. */
  public static void awaitQuietly(
      Supplier<Future<ReleaseOutcome>> release, String name, Duration longest) {
    try {
      Closing.await(release, longest);
    } catch (TimeoutException e) {
      log.warn("Release of lock '{}' is not confirmed yet and continues in the background", name);
    } catch (ExecutionException e) {
      log.warn(
          "Release of lock '{}' was rejected and will be retried until its lease ends: {}",
          name,
          String.valueOf(e.getCause()));
    }
  }
}
