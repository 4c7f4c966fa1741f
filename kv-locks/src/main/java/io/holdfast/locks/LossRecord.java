package io.holdfast.locks;

import io.holdfast.kv.FencingToken;
import java.io.Serializable;
import java.time.Duration;
import java.time.Instant;

/**
 * Diagnostic details of a lost hold. The durations are measured at {@code noticed}.
 * @param lock the lock name
 * @param token the fencing token of the hold
 * @param reason the cause of the loss
 * @param noticed when this process handled the loss
 * @param sinceRenewal the time since the last confirmed renewal was sent
 * @param margin the time until the store can expire the lease, or zero if it already can
 * @param delay the time since the local deadline, or zero; a large value indicates a paused or overloaded process
 * @param handOver the time left to stop before another client can hold the lock, or zero
 */
public record LossRecord(
    String lock,
    FencingToken token,
    LossReason reason,
    Instant noticed,
    Duration sinceRenewal,
    Duration margin,
    Duration delay,
    Duration handOver)
    implements Serializable {
  /**
   * When others may have a lock that is lost for {@code reason}, from when its holder deals with
   * it.
   *
   * @param margin until the store may end the lease by itself
   * @param afterTimeUp how long a lock whose time is up is kept for its holder to stop
   */
  static Duration handOver(LossReason reason, Duration margin, Duration afterTimeUp) {
    if (reason instanceof LossReason.TimeUp) {
      return afterTimeUp.compareTo(margin) < 0 ? afterTimeUp : margin;
    }
    return reason instanceof LossReason.UnreachablePastDeadline ? margin : Duration.ZERO;
  }

  /** By how much {@code one} is longer than {@code other}; zero when it is not. */
  static Duration beyond(Duration one, Duration other) {
    Duration difference = one.minus(other);
    return difference.isNegative() ? Duration.ZERO : difference;
  }

  @Override
  public String toString() {
    return "lock '"
        + lock
        + "' with token "
        + token
        + " was lost: "
        + reason.describe()
        + " (last renewal "
        + sinceRenewal.toMillis()
        + " ms ago, noticed "
        + delay.toMillis()
        + " ms after the deadline"
        + (handOver.isZero()
            ? ", when others might have it already)"
            : " and " + handOver.toMillis() + " ms before others may have it)");
  }
}
