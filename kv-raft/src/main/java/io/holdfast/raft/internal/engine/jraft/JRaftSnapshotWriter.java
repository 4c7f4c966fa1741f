package io.holdfast.raft.internal.engine.jraft;

import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import com.google.protobuf.Message;
import io.holdfast.kv.internal.engine.log.AppliedState;
import io.holdfast.raft.internal.engine.SnapshotSaver;
import io.holdfast.raft.internal.storage.SnapshotFolder;
import java.io.IOException;
import java.util.Set;

/**
 * Writes one snapshot for JRaft, on one thread. JRaft is notified, and compacts the log, only after
 * the snapshot is durable (guarantee G18).
 */
final class JRaftSnapshotWriter extends SnapshotWriter {
  private final SnapshotFolder folder;
  private volatile boolean durable;

  JRaftSnapshotWriter(SnapshotFolder folder) {
    this.folder = folder;
  }

  /** Writes the state durably and returns its size in bytes. */
  long write(AppliedState.Captured state) throws IOException {
    long bytes = SnapshotSaver.write(folder, getCurrentMeta(), state);
    durable = true;
    return bytes;
  }

  @Override
  public boolean init(Void options) {
    return true;
  }

  @Override
  public void shutdown() {}

  @Override
  public boolean saveMeta(SnapshotMeta meta) {
    return durable;
  }

  @Override
  public String getPath() {
    return "snapshot up to entry " + getCurrentMeta().getLastIncludedIndex();
  }

  @Override
  public Set<String> listFiles() {
    return Set.of();
  }

  @Override
  @SuppressWarnings("NullAway") // JRaft uses null for a missing file
  public Message getFileMeta(String fileName) {
    return null;
  }

  @Override
  public boolean addFile(String fileName, Message fileMeta) {
    return false;
  }

  @Override
  public boolean removeFile(String fileName) {
    return false;
  }

  @Override
  public void close() {}

  @Override
  public void close(boolean keepDataOnError) {}
}
