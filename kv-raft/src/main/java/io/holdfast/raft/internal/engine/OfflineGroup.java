package io.holdfast.raft.internal.engine;

import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import io.holdfast.kv.internal.engine.command.CommandBatch;
import io.holdfast.kv.internal.engine.command.CommandCodec;
import io.holdfast.kv.internal.engine.command.EntryHeader;
import io.holdfast.kv.internal.engine.log.AppliedState;
import io.holdfast.raft.internal.link.JRaftProtobuf;
import io.holdfast.raft.internal.storage.LogRecord;
import io.holdfast.raft.internal.storage.SnapshotFolder;
import io.holdfast.raft.internal.storage.VoteFile;
import io.holdfast.raft.internal.storage.check.DirectoryReader;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/** Reads and creates the Raft state of a node that is not running. */
public final class OfflineGroup {
  private static final long FIRST_TERM = 1;

  private OfflineGroup() {}

  /**
   * Applies a locked directory's snapshot and whole log. A node cannot tell which of its last
   * entries were committed, and any of them may have been acknowledged.
   */
  public static void replay(Path directory, AppliedState state) throws IOException {
    DirectoryReader.read(
        directory,
        new DirectoryReader.Visitor() {
          @Override
          public void snapshot(InputStream content) throws IOException {
            state.restore(content);
          }

          @Override
          public void record(LogRecord record) {
            if (record.kind() == LogEntryCodec.DATA) {
              CommandBatch batch = CommandCodec.decode(ByteBuffer.wrap(record.data()));
              state.apply(
                  new EntryHeader(record.index(), record.term(), batch.wall(), batch.lease()),
                  batch.commands());
            }
          }
        });
  }

  /**
   * Makes empty storage a group whose only voter is node 1. The caller writes the state at {@code
   * index} to the returned draft and commits it.
   */
  public static SnapshotFolder.Draft create(GroupStorage storage, long index) {
    JRaftProtobuf.quiet();
    String self = PeerIds.of(new Member(1, 0)).toString();
    storage.vote().write(new VoteFile.Vote(FIRST_TERM, self));
    storage.log().reset(index + 1);
    var meta =
        SnapshotMeta.newBuilder()
            .setLastIncludedIndex(index)
            .setLastIncludedTerm(FIRST_TERM)
            .addPeers(self)
            .build();
    return storage
        .snapshots()
        .begin(new SnapshotFolder.Meta(index, FIRST_TERM, meta.toByteArray()));
  }
}
