package io.holdfast.net.remote.internal.watch;

/**
 * Detects a NATS consumer that stops before the end of the initial state, as a listing does at an
 * entry that was purged after it began. It counts heartbeats instead of time: a server sends them
 * only while idle, and in order with its deliveries, so a slow listener or link cannot look like a
 * stall. Confined to the watch's mailbox.
 */
final class StallDetector {
  /** One heartbeat can cross a flow control reply. */
  private static final int HEARTBEATS = 2;

  private final Runnable onProgress;
  private int heartbeats;
  private int skips;
  private long lastDelivered = Long.MAX_VALUE;
  private long furthestStall = -1;
  private boolean advancing;

  /** {@code onProgress} runs when the recovery advances without an entry for the listener. */
  StallDetector(Runnable onProgress) {
    this.onProgress = onProgress;
  }

  /** Records a new consumer, or one that waits for the client. */
  void reset() {
    heartbeats = 0;
    skips = 0;
    lastDelivered = Long.MAX_VALUE;
  }

  /** Records a delivery, which after a stall may repeat an earlier one. */
  void delivered(long revision) {
    heartbeats = 0;
    lastDelivered = revision;
    if (advancing) {
      onProgress.run();
    }
  }

  /** Records an idle heartbeat at a scanned revision, and returns whether the consumer is stuck. */
  boolean idleAt(long revision) {
    // The server skips one purged entry per heartbeat, so deliveries between them prove nothing.
    if (revision > lastDelivered) {
      skips++;
    }
    if (++heartbeats < HEARTBEATS && skips < HEARTBEATS) {
      return false;
    }
    // A long compaction stalls one consumer after another, each at a later revision.
    advancing = revision > furthestStall;
    if (advancing) {
      furthestStall = revision;
      onProgress.run();
    }
    return true;
  }

  /** A listener with a timeout of its own, which must not expire while a recovery advances. */
  interface ProgressListener {
    void onProgress();
  }
}
