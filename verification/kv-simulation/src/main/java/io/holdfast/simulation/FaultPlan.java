package io.holdfast.simulation;

import java.time.Duration;

/**
 * The delays and per-message fault probabilities (0 to 1) of the simulated network. Start with
 * {@link #NONE} or {@link #HARSH}.
 *
 * <p>A client's messages stay in order, except late ones, which model an abandoned connection.
 *
 * @param delay the maximum normal latency
 * @param slow the probability that a message, and those behind it, is slow
 * @param slowDelay the maximum latency of a slow message
 * @param lostRequests the probability that a request is dropped
 * @param lateRequests the probability that a request arrives after its timeout
 * @param lateDelay the maximum latency of a late or duplicate request
 * @param lostReplies the probability that a reply is dropped
 * @param duplicates the probability that a request arrives twice
 * @param watchCuts the probability that a watch disconnects at an event
 * @param requestTimeout how long a client waits for a reply
 */
public record FaultPlan(
    Duration delay,
    double slow,
    Duration slowDelay,
    double lostRequests,
    double lateRequests,
    Duration lateDelay,
    double lostReplies,
    double duplicates,
    double watchCuts,
    Duration requestTimeout) {
  /** No delays and no faults. */
  public static final FaultPlan NONE =
      new FaultPlan(
          Duration.ZERO, 0, Duration.ZERO, 0, 0, Duration.ZERO, 0, 0, 0, Duration.ofSeconds(5));

  /** Each kind of fault occurs every few dozen messages. */
  public static final FaultPlan HARSH =
      new FaultPlan(
          Duration.ofMillis(20),
          0.03,
          Duration.ofMillis(1500),
          0.03,
          0.03,
          Duration.ofSeconds(8),
          0.03,
          0.03,
          0.05,
          Duration.ofSeconds(1));

  /** Checks the ranges. */
  public FaultPlan {
    for (double probability :
        new double[] {slow, lostRequests, lateRequests, lostReplies, duplicates, watchCuts}) {
      if (!(probability >= 0 && probability <= 1)) {
        throw new IllegalArgumentException("a probability must be 0 to 1, got " + probability);
      }
    }
    for (Duration time : new Duration[] {delay, slowDelay, lateDelay}) {
      if (time.isNegative()) {
        throw new IllegalArgumentException("a delay must not be negative, got " + time);
      }
    }
    if (requestTimeout.isNegative() || requestTimeout.isZero()) {
      throw new IllegalArgumentException("request timeout must be positive: " + requestTimeout);
    }
  }

  /** Returns a plan with the same normal latency and no faults. */
  public FaultPlan withoutLosses() {
    return new FaultPlan(delay, 0, slowDelay, 0, 0, lateDelay, 0, 0, 0, requestTimeout);
  }

  /** Returns a plan with each probability multiplied by {@code factor} and capped at 1. */
  public FaultPlan scaledBy(double factor) {
    return new FaultPlan(
        delay,
        Math.min(1, slow * factor),
        slowDelay,
        Math.min(1, lostRequests * factor),
        Math.min(1, lateRequests * factor),
        lateDelay,
        Math.min(1, lostReplies * factor),
        Math.min(1, duplicates * factor),
        Math.min(1, watchCuts * factor),
        requestTimeout);
  }
}
