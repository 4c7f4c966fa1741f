package io.holdfast.raft.internal.storage;

import io.holdfast.kv.internal.logging.Log;
import io.holdfast.raft.internal.storage.Disk.DiskFile;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Verifies the latest snapshot, ignoring errors if it is replaced meanwhile. Not thread-safe. */
final class SnapshotScrub implements FileScrub {
  private static final Log LOG = Log.of(SnapshotScrub.class);

  private final SnapshotFolder folder;
  private final StorageScope scope;
  private final SnapshotFile snapshot;
  private @Nullable DiskFile file;
  private @Nullable SnapshotStream stream;
  private boolean over;

  SnapshotScrub(SnapshotFolder folder, StorageScope scope, SnapshotFile snapshot) {
    this.folder = folder;
    this.scope = scope;
    this.snapshot = snapshot;
  }

  @Override
  public int next() {
    if (over) {
      return 0;
    }
    try {
      return opened().verify(CHUNK_BYTES);
    } catch (DamagedFileException e) {
      return damaged(e);
    } catch (IOException e) {
      return damaged(FileScrub.unreadable(snapshot.file(), 0, e));
    }
  }

  private int damaged(DamagedFileException found) {
    over = true;
    folder.damagedIfLatest(snapshot, found);
    return 0;
  }

  private SnapshotStream opened() throws IOException {
    var known = stream;
    if (known != null) {
      return known;
    }
    var openedFile = scope.disk().open(snapshot.file());
    file = openedFile;
    var opened = new SnapshotStream(snapshot.file(), openedFile, scope.cluster());
    stream = opened;
    if (opened.meta().lastIncludedIndex() != snapshot.meta().lastIncludedIndex()) {
      throw new DamagedFileException(
          snapshot.file(),
          20,
          "snapshot up to record %s, expected %s"
              .formatted(opened.meta().lastIncludedIndex(), snapshot.meta().lastIncludedIndex()));
    }
    return opened;
  }

  @Override
  public void close() {
    over = true;
    var openedFile = file;
    file = null;
    if (openedFile != null) {
      try {
        openedFile.close();
      } catch (IOException e) {
        LOG.warn("Could not close {} after scrubbing it", snapshot.file(), e);
      }
    }
  }
}
