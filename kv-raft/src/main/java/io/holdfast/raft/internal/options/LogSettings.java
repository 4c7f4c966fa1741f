package io.holdfast.raft.internal.options;

import io.holdfast.raft.internal.write.BatchLimits;
import java.time.Duration;

/**
 * The settings of a replicated log.
 *
 * @param leaderWait how long requests wait for a leader
 * @param snapshotBytes the log growth in bytes that triggers a snapshot
 * @param snapshotEntries the number of entries that triggers a snapshot
 * @param openWait the timeout for becoming ready
 * @param closeWait how long closing waits for pending writes
 */
public record LogSettings(
    BatchLimits batches,
    Duration electionTimeout,
    Duration leaderWait,
    long snapshotBytes,
    long snapshotEntries,
    Duration openWait,
    Duration closeWait,
    ScrubOptions scrub) {
  public static final LogSettings DEFAULT =
      new LogSettings(
          BatchLimits.DEFAULT,
          Duration.ofMillis(1500),
          Duration.ofSeconds(4),
          64L << 20,
          200_000,
          Duration.ofSeconds(30),
          Duration.ofSeconds(2),
          ScrubOptions.DEFAULT);
}
