package io.holdfast.locks;

import io.holdfast.kv.FencingToken;
import io.holdfast.kv.internal.text.DurationText;
import java.io.Serializable;
import java.time.Duration;
import java.time.Instant;

/**
 * Diagnostic details of a lost hold. The durations are measured at {@code noticed}.
 *
 * @param lock the lock name
 * @param token the fencing token of the hold
 * @param reason the cause of the loss
 * @param noticed when this process handled the loss
 * @param sinceRenewal the time since the last confirmed renewal was sent
 * @param margin the time until the store can expire the lease, or zero if it already can
 * @param delay the time since the local deadline, or zero; a large value indicates a paused or
 *     overloaded process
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

  @Override
  public String toString() {
    return "lock '"
        + lock
        + "' with token "
        + token
        + " was lost: "
        + reason.describe()
        + " (last renewal "
        + DurationText.display(sinceRenewal)
        + " ago, noticed "
        + DurationText.display(delay)
        + " after the deadline; another client may hold it "
        + (handOver.isZero() ? "already)" : "in " + DurationText.display(handOver) + ")");
  }
}
