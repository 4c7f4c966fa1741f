package io.holdfast.raft.internal.storage;

import io.holdfast.raft.internal.storage.DataDirectory.Identity;
import io.holdfast.raft.internal.storage.VoteFile.Vote;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The result of inspecting a data directory. Corrupt parts appear only in the findings.
 *
 * @param member whether the directory is fully initialized, so that no file may be missing
 * @param log the log range, or empty if the log is unreadable
 * @param segments the readable segments, oldest first
 * @param snapshots the valid snapshots, oldest first
 * @param findings the problems found, in file order
 */
public record DirectoryReport(
    Path root,
    Optional<Identity> identity,
    boolean member,
    Optional<Vote> vote,
    Optional<LogRange> log,
    List<SegmentReport> segments,
    List<SnapshotReport> snapshots,
    List<Finding> findings) {

  /** Returns whether this release can open the directory. */
  public boolean healthy() {
    return findings.stream().allMatch(each -> each.severity() == Finding.Severity.HARMLESS);
  }

  /** Returns whether the directory belongs to a cluster node. */
  public boolean ofCluster() {
    return Files.exists(root.resolve(PeersFile.NAME));
  }

  /**
   * The range of records in the log.
   *
   * @param first the first index, or the next index if empty
   * @param last the last index, or {@code first - 1} if empty
   * @param lastTerm the last record's term, or 0 if empty
   */
  public record LogRange(long first, long last, long lastTerm) {}

  /**
   * Describes a segment file.
   *
   * @param usedBytes the number of bytes written
   * @param firstRecord the first retained index, or 0 if none
   * @param lastRecord the last retained index, or 0 if none
   * @param sealed whether the log continues in the next segment
   */
  public record SegmentReport(
      Path file,
      int format,
      long bytes,
      long usedBytes,
      long firstRecord,
      long lastRecord,
      boolean sealed) {}

  /**
   * One snapshot file.
   *
   * @param lastRecord the last log record that it covers
   * @param term the term of that record
   */
  public record SnapshotReport(Path file, int format, long bytes, long lastRecord, long term) {}
}
