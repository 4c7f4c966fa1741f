package io.holdfast.raft.internal.engine.jraft;

import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.holdfast.raft.internal.engine.Member;
import io.holdfast.raft.internal.storage.DamagedFileException;
import io.holdfast.raft.internal.storage.SnapshotFolder.Snapshot;
import java.io.InputStream;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;

/** Exposes a stored snapshot to JRaft. Thread-safe. */
final class JRaftSnapshotReader extends SnapshotReader {
  private final Snapshot snapshot;
  private final SoleVoter sole;
  private final Member self;
  private final SnapshotChunks chunks;
  private final AtomicBoolean offered = new AtomicBoolean();

  JRaftSnapshotReader(Snapshot snapshot, SoleVoter sole, Member self, SnapshotChunks chunks) {
    this.chunks = chunks;
    this.snapshot = snapshot;
    this.sole = sole;
    this.self = self;
  }

  InputStream content() {
    return snapshot.content();
  }

  long lastIndex() {
    return snapshot.meta().lastIncludedIndex();
  }

  @Override
  public boolean init(Void options) {
    return true;
  }

  @Override
  public void shutdown() {}

  @Override
  public SnapshotMeta load() {
    // A snapshot that is sent to a follower is older than this node's own configuration.
    return offered.get() ? meta(snapshot) : load(snapshot, sole);
  }

  /** Returns a snapshot's metadata and reports its voters to {@code sole}. */
  static SnapshotMeta load(Snapshot snapshot, SoleVoter sole) {
    SnapshotMeta meta = meta(snapshot);
    sole.onConfiguration(peers(meta.getPeersList()), peers(meta.getOldPeersList()));
    return meta;
  }

  private static SnapshotMeta meta(Snapshot snapshot) {
    try {
      return SnapshotMeta.parseFrom(snapshot.meta().opaque());
    } catch (InvalidProtocolBufferException e) {
      throw new DamagedFileException(snapshot.file(), 0, "its list of members is not readable", e);
    }
  }

  private static List<PeerId> peers(List<String> names) {
    return names.stream().map(PeerId::parsePeer).toList();
  }

  @Override
  public String generateURIForCopy() {
    if (offered.compareAndSet(false, true)) {
      chunks.offer(snapshot);
    }
    return new SnapshotSource(self, snapshot.meta().lastIncludedIndex()).uri();
  }

  @Override
  public String getPath() {
    return snapshot.file().toString();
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
  public void close() {
    if (offered.compareAndSet(true, false)) {
      chunks.withdraw(snapshot);
    }
  }
}
