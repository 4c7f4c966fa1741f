package io.holdfast.raft.internal.storage.log;

import io.holdfast.raft.internal.storage.AtomicFile;
import io.holdfast.raft.internal.storage.DamagedFileException;
import io.holdfast.raft.internal.storage.DiskFullException;
import io.holdfast.raft.internal.storage.FaultLatch;
import io.holdfast.raft.internal.storage.FileScrub;
import io.holdfast.raft.internal.storage.StorageScope;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Records how far the log is durable, outside its segments, so that a lost tail cannot pass for a
 * torn write (guarantee G11). Earlier releases neither write nor read it. Thread-safe.
 */
public final class PositionFile {
  private static final long MAGIC = 0x686F6C64_706F736EL; // "holdposn"
  private static final int VERSION = 1;
  private static final int BYTES = Long.BYTES + Integer.BYTES;

  /** The durable frames of a segment. Truncations are frames too, so this never moves back. */
  public record Position(long segment, int frames) {}

  private final Path path;
  private final AtomicFile file;
  private final FaultLatch latch;
  private @Nullable Position written;
  private boolean present;
  private boolean closed;

  public PositionFile(Path folder, StorageScope scope, FaultLatch latch) {
    this.path = folder.resolve("position");
    this.file = new AtomicFile(path, MAGIC, VERSION, scope, latch);
    this.latch = latch;
    this.present = file.exists();
  }

  /** Returns a check of the file, or none before it is first written. */
  public synchronized List<FileScrub> scrubbing() {
    return present ? List.of(FileScrub.atOnce(this::scrub)) : List.of();
  }

  private int scrub() {
    try {
      synchronized (this) {
        return closed ? 0 : file.read().remaining();
      }
    } catch (DamagedFileException e) {
      throw latch.damaged(e);
    }
  }

  /** Ends scrubs in progress, because the directory may change from now on. */
  public synchronized void close() {
    closed = true;
  }

  /** Checks the file's checksum, if it exists. */
  void verify() {
    if (file.exists()) {
      var _ = file.read();
    }
  }

  /** Checks that a log which ends at {@code end}, in {@code newest}, has lost nothing. */
  void requireReached(Position end, Path newest, long offset) {
    if (!file.exists()) {
      return;
    }
    ByteBuffer body = file.read();
    if (body.remaining() != BYTES) {
      throw new DamagedFileException(path, 24, "the position has the wrong length");
    }
    var durable = new Position(body.getLong(), body.getInt());
    if (end.segment() < durable.segment()
        || (end.segment() == durable.segment() && end.frames() < durable.frames())) {
      throw new DamagedFileException(
          newest,
          offset,
          "the log ends with frame %s of segment %s, but was durable up to frame %s of segment %s"
              .formatted(end.frames(), end.segment(), durable.frames(), durable.segment()));
    }
  }

  /** Records a position if it has changed. On a full disk, the previous one remains. */
  public synchronized void write(Position position) {
    if (position.equals(written)) {
      return;
    }
    try {
      file.write(
          ByteBuffer.allocate(BYTES).putLong(position.segment()).putInt(position.frames()).array());
      written = position;
      present = true;
    } catch (DiskFullException full) {
      written = null;
    }
  }
}
