package io.holdfast.raft.internal.storage;

import io.holdfast.kv.internal.ServerMessages;
import io.holdfast.raft.internal.storage.Disk.DiskFile;
import io.holdfast.raft.internal.storage.Disk.NoSpaceException;
import io.holdfast.raft.internal.storage.SnapshotFolder.Draft;
import io.holdfast.raft.internal.storage.SnapshotFolder.Meta;
import io.holdfast.raft.internal.storage.SnapshotFolder.Snapshot;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Objects;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot being written to a temporary file. With {@link Meta}, it adds the header, chunk
 * framing and trailer; without, it copies a complete file verbatim. Not thread-safe.
 */
final class SnapshotDraft extends OutputStream implements Draft {
  /** One sync of a whole large snapshot would stall the syncs of the log, and so all writers. */
  private static final int SYNC_BYTES = 8 << 20;

  private final SnapshotFolder folder;
  private final Path path;
  private final DiskFile file;
  private final boolean framed;
  private final CRC32C whole = new CRC32C();
  private final ByteBuffer chunk =
      ByteBuffer.allocate(Integer.BYTES + SnapshotFormat.CHUNK_BYTES + Integer.BYTES);
  private long position;
  private long contentBytes;
  private boolean done;

  SnapshotDraft(
      SnapshotFolder folder, Path path, DiskFile file, @Nullable Meta meta, long cluster) {
    this.folder = folder;
    this.path = path;
    this.file = file;
    this.framed = meta != null;
    clear();
    if (meta != null) {
      put(SnapshotFormat.header(meta, cluster));
    }
  }

  @Override
  public OutputStream sink() {
    return this;
  }

  @Override
  public void write(int b) {
    write(new byte[] {(byte) b}, 0, 1);
  }

  @Override
  public void write(byte[] from, int offset, int length) {
    Objects.checkFromIndexSize(offset, length, from.length);
    requireOpen();
    int at = offset;
    int left = length;
    while (left > 0) {
      int count = Math.min(left, chunk.remaining() - Integer.BYTES);
      chunk.put(from, at, count);
      at += count;
      left -= count;
      if (chunk.remaining() == Integer.BYTES) {
        emit();
      }
    }
  }

  @Override
  public Snapshot commit() {
    requireOpen();
    emit();
    if (framed) {
      var end = ByteBuffer.allocate(SnapshotFormat.END_BYTES).putInt(0).putLong(contentBytes);
      whole.update(end.duplicate().flip());
      put(end.putInt((int) whole.getValue()).flip());
    }
    try {
      file.sync();
      file.close();
    } catch (IOException e) {
      throw folder.failed("syncing a snapshot", path, e);
    }
    done = true;
    return folder.publish(path);
  }

  /** Writes the buffered chunk. */
  private void emit() {
    int length = chunk.position() - Integer.BYTES;
    if (length > 0 && framed) {
      contentBytes += length;
      chunk.putInt(0, length);
      chunk.putInt(SnapshotFormat.crc(chunk.duplicate().flip()));
      put(chunk.flip());
    } else if (length > 0) {
      put(chunk.flip().position(Integer.BYTES));
    }
    clear();
  }

  private void clear() {
    chunk.clear().position(Integer.BYTES); // room for the length
  }

  private void put(ByteBuffer bytes) {
    whole.update(bytes.duplicate());
    int count = bytes.remaining();
    try {
      file.write(bytes, position);
      if (framed && (position + count) / SYNC_BYTES != position / SYNC_BYTES) {
        file.sync();
      }
    } catch (NoSpaceException e) {
      close();
      throw new DiskFullException(
          ServerMessages.NO_SPACE
              + " for a snapshot at "
              + path
              + ": the previous one is kept; free space, then try again",
          e);
    } catch (IOException e) {
      throw folder.failed("writing a snapshot", path, e);
    }
    position += count;
  }

  private void requireOpen() {
    folder.check();
    if (done) {
      throw new IllegalStateException(
          "the snapshot draft " + path + " is already committed or discarded");
    }
  }

  /** Does nothing; {@link #commit} writes the buffered data. */
  @Override
  public void flush() {}

  @Override
  public void close() {
    if (!done) {
      done = true;
      folder.discard(path, file);
    }
  }
}
