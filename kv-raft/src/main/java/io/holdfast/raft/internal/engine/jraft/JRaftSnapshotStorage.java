package io.holdfast.raft.internal.engine.jraft;

import com.alipay.sofa.jraft.option.SnapshotCopierOptions;
import com.alipay.sofa.jraft.storage.SnapshotStorage;
import com.alipay.sofa.jraft.storage.SnapshotThrottle;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotCopier;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import io.holdfast.kv.internal.logging.Log;
import io.holdfast.kv.internal.thread.DaemonThreads;
import io.holdfast.raft.internal.engine.Member;
import io.holdfast.raft.internal.storage.SnapshotFolder;
import org.jspecify.annotations.Nullable;

/** Adapts {@link SnapshotFolder} to JRaft. Thread-safe. */
public final class JRaftSnapshotStorage implements SnapshotStorage {
  private static final Log logger = Log.of(JRaftSnapshotStorage.class);

  private final SnapshotFolder folder;
  private final SoleVoter sole;
  private final Member self;
  private final SnapshotChunks chunks;

  /** JRaft runs one download at a time, each on a new thread. */
  private volatile @Nullable PartialDownload interrupted;

  public JRaftSnapshotStorage(SnapshotFolder folder, SoleVoter sole, Member self) {
    this.folder = folder;
    this.sole = sole;
    this.self = self;
    this.chunks = new SnapshotChunks(folder);
  }

  public SnapshotChunks chunks() {
    return chunks;
  }

  /** Keeps an interrupted download, until any other snapshot is written. */
  void suspend(PartialDownload download) {
    folder.suspend(download.draft());
    interrupted = download;
  }

  /** Takes the interrupted download of {@code source}, or returns null. */
  @Nullable PartialDownload resume(SnapshotSource source) {
    PartialDownload last = interrupted;
    interrupted = null;
    return last != null && last.source().equals(source) && folder.resume(last.draft())
        ? last
        : null;
  }

  @Override
  public boolean init(Void options) {
    return true;
  }

  @Override
  public void shutdown() {
    // The folder is closed by its owner.
  }

  @Override
  public boolean setFilterBeforeCopyRemote() {
    return false;
  }

  @Override
  public void setSnapshotThrottle(SnapshotThrottle throttle) {
    // The transport paces snapshot transfers.
  }

  @Override
  public SnapshotWriter create() {
    return new JRaftSnapshotWriter(folder);
  }

  @Override
  @SuppressWarnings("NullAway") // JRaft uses null for no snapshot
  public SnapshotReader open() {
    return folder
        .latest()
        .map(found -> new JRaftSnapshotReader(found, sole, self, chunks))
        .orElse(null);
  }

  @Override
  public SnapshotReader copyFrom(String source, SnapshotCopierOptions options) {
    throw new UnsupportedOperationException(
        "synchronous snapshot copy is not supported; use startToCopyFrom");
  }

  @Override
  @SuppressWarnings("NullAway") // JRaft uses null for a failed copy
  public SnapshotCopier startToCopyFrom(String source, SnapshotCopierOptions options) {
    SnapshotSource wanted;
    try {
      wanted = SnapshotSource.of(source);
    } catch (IllegalArgumentException e) {
      logger.error("The leader sent an invalid snapshot URI: {}", source, e);
      return null;
    }
    var copy =
        new SnapshotCopy(
            folder,
            wanted,
            options.getRaftClientService(),
            this,
            DaemonThreads.named("holdfast-raft-snapshot-copy"));
    copy.start();
    return copy;
  }
}
