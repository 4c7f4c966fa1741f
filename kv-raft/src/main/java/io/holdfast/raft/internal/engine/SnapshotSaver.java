package io.holdfast.raft.internal.engine;

import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import io.holdfast.kv.internal.engine.log.AppliedState;
import io.holdfast.raft.internal.storage.SnapshotFolder;
import java.io.BufferedOutputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;

/** Writes snapshots in the format shared by standalone and JRaft groups. */
public final class SnapshotSaver {
  private static final int BUFFER_BYTES = 1 << 16;

  private SnapshotSaver() {}

  /** Writes a snapshot durably and returns the size of the state in bytes. */
  public static long write(SnapshotFolder folder, SnapshotMeta meta, AppliedState.Captured state)
      throws IOException {
    try (var draft =
        folder.begin(
            new SnapshotFolder.Meta(
                meta.getLastIncludedIndex(), meta.getLastIncludedTerm(), meta.toByteArray()))) {
      var counted = new CountedStream(draft.sink());
      var sink = new BufferedOutputStream(counted, BUFFER_BYTES);
      state.writeTo(sink);
      sink.flush();
      draft.commit();
      return counted.bytes;
    }
  }

  /** Counts the bytes written. Not thread-safe. */
  private static final class CountedStream extends FilterOutputStream {
    private long bytes;

    CountedStream(OutputStream sink) {
      super(sink);
    }

    @Override
    public void write(int b) throws IOException {
      out.write(b);
      bytes++;
    }

    @Override
    public void write(byte[] from, int offset, int length) throws IOException {
      out.write(from, offset, length);
      bytes += length;
    }
  }
}
