package io.holdfast.raft.engine;

import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import io.holdfast.kv.command.CommandBatch;
import io.holdfast.kv.command.CommandCodec;
import io.holdfast.kv.command.EntryHeader;
import io.holdfast.kv.log.AppliedState;
import io.holdfast.raft.engine.internal.LogEntryCodec;
import io.holdfast.raft.engine.internal.PeerIds;
import io.holdfast.raft.link.internal.JRaftProtobuf;
import io.holdfast.raft.storage.DirectoryReader;
import io.holdfast.raft.storage.LogRecord;
import io.holdfast.raft.storage.SnapshotFolder;
import io.holdfast.raft.storage.VoteFile;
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
