package io.holdfast.raft;

import io.holdfast.kv.FencingToken;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.cluster.ProgressListener;
import io.holdfast.kv.internal.text.DurationText;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a restore or recovery. Immutable.
 *
 * @param tokenFloor a token that all new tokens must exceed, or null to rely on the clock alone
 * @param lockDelay how long the new store runs before it accepts owned keys in any bucket, up to
 *     one day. Null selects the longest TTL of a lock client in the data, but at least 10 seconds,
 *     and in a bucket with granted leases their longest TTL.
 * @param progress receives the progress
 */
public record RecoveryOptions(
    @Nullable FencingToken tokenFloor, @Nullable Duration lockDelay, ProgressListener progress) {
  /** Relies on the clock and on the lease TTLs in the data. */
  public static final RecoveryOptions DEFAULT =
      new RecoveryOptions(null, null, ProgressListener.NONE);

  /** Keeps numbers exact for clients that parse JSON numbers as doubles. */
  private static final long MAX_FLOOR = 9_000_000_000_000_000L;

  /** Checks the ranges. */
  public RecoveryOptions {
    if (tokenFloor != null
        && Math.max(tokenFloor.incarnation(), tokenFloor.revision()) > MAX_FLOOR) {
      throw new InvalidArgumentException(
          "token floor %s is too high: neither part may exceed %s"
              .formatted(tokenFloor, MAX_FLOOR));
    }
    if (lockDelay != null
        && (lockDelay.isNegative() || lockDelay.compareTo(Duration.ofDays(1)) > 0)) {
      throw new InvalidArgumentException(
          "the lock delay must be zero to one day, got " + DurationText.display(lockDelay));
    }
  }
}
