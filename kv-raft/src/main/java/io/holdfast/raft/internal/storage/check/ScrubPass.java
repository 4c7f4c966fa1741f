package io.holdfast.raft.internal.storage.check;

import io.holdfast.raft.internal.storage.DamagedFileException;
import io.holdfast.raft.internal.storage.DataDirectory;
import io.holdfast.raft.internal.storage.FileScrub;
import io.holdfast.raft.internal.storage.SnapshotFolder;
import io.holdfast.raft.internal.storage.VoteFile;
import io.holdfast.raft.internal.storage.log.SegmentedLog;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Incrementally verifies a running node's identity, vote, latest snapshot and log segments
 * (guarantee G12). Writers are blocked only for reads of a few hundred bytes. Not thread-safe.
 *
 * <p>Reads use the page cache, so cached pages are verified in memory rather than on the device.
 */
public final class ScrubPass implements AutoCloseable {
  private final Deque<FileScrub> pending = new ArrayDeque<>();
  private @Nullable FileScrub current;
  private int files;
  private long bytes;

  /** Creates a pass over the node's current files. */
  public ScrubPass(
      DataDirectory directory, VoteFile vote, SnapshotFolder snapshots, SegmentedLog log) {
    this(directory.scrubbing(), vote.scrubbing(), snapshots.scrubbing(), log.scrubbing());
  }

  public ScrubPass(
      FileScrub identity, FileScrub vote, List<FileScrub> snapshots, List<FileScrub> log) {
    pending.add(identity);
    pending.add(vote);
    pending.addAll(snapshots);
    pending.addAll(log);
  }

  /**
   * Verifies up to about 256 KiB and returns the byte count, or 0 when finished.
   *
   * @throws DamagedFileException on corruption, which is fatal to the file's owner
   */
  public int next() {
    while (true) {
      var file = current;
      if (file == null) {
        file = pending.poll();
        if (file == null) {
          return 0;
        }
        current = file;
        files++;
      }
      int verified = file.next();
      if (verified > 0) {
        bytes += verified;
        return verified;
      }
      file.close();
      current = null;
    }
  }

  /** Returns the number of files visited. */
  public int files() {
    return files;
  }

  /** Returns the number of bytes verified. */
  public long bytes() {
    return bytes;
  }

  /** Closes any open file. Idempotent. */
  @Override
  public void close() {
    pending.clear();
    if (current != null) {
      current.close();
      current = null;
    }
  }
}
