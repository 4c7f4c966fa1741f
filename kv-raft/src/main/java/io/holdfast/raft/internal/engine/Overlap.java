package io.holdfast.raft.internal.engine;

import io.holdfast.kv.internal.logging.Log;
import java.time.Duration;

/**
 * Decides whether the replication of a batch should start before the earlier ones have ended. That
 * pays only while batches wait for the network. If processors or disks are the limit, fewer and
 * larger batches are faster. No guarantee depends on the answer. Not thread-safe.
 */
public final class Overlap {
  /** The maximum number of batches in flight. */
  public static final int MAX_BATCHES = 16;

  private static final long MIN_WAIT_NANOS = Duration.ofMillis(1).toNanos();

  /** Busy processors also make a batch wait, but in proportion to the requests. */
  private static final long NANOS_PER_REQUEST = 200_000;

  /** A batch carries at least this fraction of what is in flight, which spreads batches evenly. */
  private static final int FRACTION = 8;

  /** Batches overlap while about four in five wait for the network. */
  private static final int MISS_COST = 4;

  private static final int MAX_SCORE = 16;

  private static final int OVERLAPS_PER_LOG_LINE = 32;
  private static final Log logger = Log.of(Overlap.class);

  private int score;
  private long overlaps;

  /** Records that a batch has started before an earlier one ended. */
  public void occurred() {
    if (++overlaps % OVERLAPS_PER_LOG_LINE == 0) {
      logger.debug("Overlapped {} more batches", OVERLAPS_PER_LOG_LINE);
    }
  }

  /**
   * Records a batch that waited {@code diskNanos} for this node's disk, and then for peers.
   *
   * @param inFlight the requests of this batch and of those that overlap it
   */
  public void ended(int inFlight, long diskNanos, long peerNanos) {
    boolean distant =
        peerNanos >= Math.max(MIN_WAIT_NANOS + inFlight * NANOS_PER_REQUEST, diskNanos / 2);
    score = distant ? Math.min(MAX_SCORE, score + 1) : Math.max(0, score - MISS_COST);
  }

  /** Returns whether {@code queued} requests should follow those {@code inFlight} at once. */
  public boolean pays(int batches, int inFlight, int queued) {
    return score > MAX_SCORE / 2 && batches < MAX_BATCHES && (long) queued * FRACTION >= inFlight;
  }
}
