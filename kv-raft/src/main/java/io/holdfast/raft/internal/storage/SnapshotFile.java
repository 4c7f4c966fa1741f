package io.holdfast.raft.internal.storage;

import io.holdfast.kv.internal.logging.Log;
import io.holdfast.raft.internal.storage.Disk.DiskFile;
import io.holdfast.raft.internal.storage.SnapshotFolder.Meta;
import io.holdfast.raft.internal.storage.SnapshotFolder.Snapshot;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/** A durable snapshot file that is open for reading. Thread-safe. */
public final class SnapshotFile implements Snapshot {
  private static final Log LOG = Log.of(SnapshotFile.class);

  private final Path path;
  private final DiskFile file;
  private final long cluster;
  private final Meta meta;
  private final long bytes;
  private volatile boolean retired;
  private int retained; // guarded by the monitor
  private volatile boolean closed;

  private SnapshotFile(Path path, DiskFile file, long cluster, Meta meta, long bytes) {
    this.path = path;
    this.file = file;
    this.cluster = cluster;
    this.meta = meta;
    this.bytes = bytes;
  }

  /** Opens a file and verifies all of it. */
  static SnapshotFile open(Path path, Disk disk, long cluster) throws IOException {
    var file = disk.open(path);
    try {
      var stream = new SnapshotStream(path, file, cluster);
      return new SnapshotFile(path, file, cluster, stream.meta(), stream.verify());
    } catch (DamagedFileException | DirectoryRefusedException e) {
      file.close();
      throw e;
    }
  }

  /** Opens and verifies a snapshot, and checks its file name against its metadata. */
  public static SnapshotFile openNamed(Path path, StorageScope scope) {
    try {
      var opened = open(path, scope.disk(), scope.cluster());
      var name = SnapshotFormat.fileName(opened.meta());
      if (!LocalDigits.hasName(path, name)) {
        opened.retire();
        throw new DamagedFileException(path, 20, "snapshot " + name + " has the wrong file name");
      }
      return opened;
    } catch (IOException e) {
      throw Shortage.unreadable(path, e);
    }
  }

  @Override
  public Meta meta() {
    return meta;
  }

  @Override
  public Path file() {
    return path;
  }

  @Override
  public long fileBytes() {
    return bytes;
  }

  @Override
  public InputStream content() {
    new SnapshotStream(path, file, cluster).verify();
    return new SnapshotStream(path, file, cluster);
  }

  @Override
  public boolean read(ByteBuffer into, long position) {
    if (closed) {
      return false;
    }
    if (position == 0) {
      new SnapshotStream(path, file, cluster).verify();
    }
    long count = Math.max(0, Math.min(into.remaining(), bytes - position));
    int limit = into.limit();
    try {
      into.limit(into.position() + (int) count);
      file.read(into, position);
      return true;
    } catch (IOException e) {
      if (retired) {
        return false;
      }
      throw new DamagedFileException(path, position, "cannot be read: " + e, e);
    } finally {
      into.limit(limit);
    }
  }

  @Override
  public synchronized void retain() {
    retained++;
  }

  @Override
  public synchronized void release() {
    retained--;
    try {
      closeIfUnused();
    } catch (IOException e) {
      LOG.warn("Could not close {}", path, e);
    }
  }

  /** Closes the file once it is no longer retained. Further reads then report it as replaced. */
  public synchronized void retire() throws IOException {
    retired = true;
    closeIfUnused();
  }

  private void closeIfUnused() throws IOException {
    if (retired && retained == 0 && !closed) {
      closed = true;
      file.close();
    }
  }
}
