package io.holdfast.raft.internal.link;

import java.time.Duration;

/**
 * Decides from a peer's silence when to ping it, and when its connection has stalled. Confined to
 * the event loop.
 *
 * <p>All times are nanoseconds. An {@code allowance} is the extra silence to tolerate for the bytes
 * that are still unanswered.
 */
final class Liveness {
  /** With {@code tcp_mtu_probing=1}, Linux needs over 3 s to try smaller packets. */
  private static final Duration MTU_PROBING_SILENCE = Duration.ofSeconds(5);

  private static final Duration MTU_PROBING_PERIOD = Duration.ofSeconds(10);

  private final long stalledAfter;
  private long lastReceived;
  private long probingUntil;
  private long transferringUntil;

  Liveness(Duration stalledAfter, long now) {
    this.stalledAfter = stalledAfter.toNanos();
    this.probingUntil = now;
    this.transferringUntil = now;
  }

  /** Tolerates a longer silence in the next seconds, except during the handshake. */
  void allowMtuProbing(long now) {
    probingUntil = now + MTU_PROBING_PERIOD.toNanos();
  }

  /** Records that the peer has accepted the connection or sent a frame. */
  void peerResponded(long now) {
    lastReceived = now;
  }

  /** Records that part of a frame has arrived, at either end. */
  void partArrived(long now) {
    lastReceived = now;
    transferringUntil = now + stalledAfter / 2;
  }

  /** Returns whether part of a frame has just arrived. */
  boolean isTransferring(long now) {
    return now - transferringUntil < 0;
  }

  long silence(long now) {
    return now - lastReceived;
  }

  boolean isStalled(long now, long allowance, boolean afterHandshake) {
    boolean probing =
        afterHandshake && now - probingUntil < 0 && silence(now) < MTU_PROBING_SILENCE.toNanos();
    return silence(now) > stalledAfter + allowance && !probing;
  }

  /** Returns the time until a ping, halfway to a stall. It is negative once the ping is due. */
  long untilPing(long now, long allowance) {
    return (stalledAfter + allowance) / 2 - silence(now);
  }
}
