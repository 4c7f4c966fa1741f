package io.holdfast.raft.internal.storage.check;

import io.holdfast.raft.internal.storage.DamagedFileException;
import io.holdfast.raft.internal.storage.DataDirectory;
import io.holdfast.raft.internal.storage.IdentityFile;
import io.holdfast.raft.internal.storage.LogRecord;
import io.holdfast.raft.internal.storage.Presence;
import io.holdfast.raft.internal.storage.ReadOnlyDisk;
import io.holdfast.raft.internal.storage.SnapshotFile;
import io.holdfast.raft.internal.storage.SnapshotFolder;
import io.holdfast.raft.internal.storage.SnapshotFormat;
import io.holdfast.raft.internal.storage.StorageScope;
import io.holdfast.raft.internal.storage.log.LogIndex;
import io.holdfast.raft.internal.storage.log.LogRecovery;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Reads the snapshot and log of a locked data directory without modifying them. */
public final class DirectoryReader {
  /** Receives the stored state in order. */
  public interface Visitor {
    /** Receives the latest snapshot, if there is one. */
    void snapshot(InputStream content) throws IOException;

    /** Receives each later record, committed or not. */
    void record(LogRecord record);
  }

  private DirectoryReader() {}

  /**
   * Verifies and reads a directory.
   *
   * @throws DamagedFileException if a file is corrupt or missing
   */
  public static void read(Path root, Visitor visitor) throws IOException {
    var disk = new ReadOnlyDisk();
    var identity = new IdentityFile(root, disk).inspect();
    var scope =
        new StorageScope(
            identity.stamp(), identity.clusterStamp(), Presence.REQUIRED, disk, fault -> {});
    Path snapshots = DataDirectory.snapshotFolder(root);
    try (var recovery = new LogRecovery(DataDirectory.logFolder(root), scope)) {
      LogIndex log = recovery.verify();
      SnapshotFolder.Meta snapshot = readSnapshot(snapshots, scope, visitor);
      long covered = snapshot == null ? 0 : snapshot.lastIncludedIndex();
      SnapshotFolder.requireCovers(snapshots, covered, log.first());
      if (snapshot != null
          && log.termAt(covered) != 0
          && log.termAt(covered) != snapshot.lastIncludedTerm()) {
        return; // The node stopped before it discarded a log that the leader's snapshot replaced.
      }
      for (long index = covered + 1; index < log.next(); index++) {
        var location = Objects.requireNonNull(log.locate(index));
        visitor.record(location.segment().read(location, index));
      }
    }
  }

  private static SnapshotFolder.@Nullable Meta readSnapshot(
      Path folder, StorageScope scope, Visitor visitor) throws IOException {
    List<String> names =
        scope.disk().list(folder).stream().filter(SnapshotFormat::isSnapshot).toList();
    if (names.isEmpty()) {
      return null;
    }
    var file = SnapshotFile.openNamed(folder.resolve(names.get(names.size() - 1)), scope);
    try (var content = file.content()) {
      visitor.snapshot(content);
      return file.meta();
    } finally {
      file.retire();
    }
  }
}
