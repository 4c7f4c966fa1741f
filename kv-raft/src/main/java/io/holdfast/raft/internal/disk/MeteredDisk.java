package io.holdfast.raft.internal.disk;

import io.holdfast.raft.internal.listener.StorageListener;
import io.holdfast.raft.internal.storage.Disk;
import io.holdfast.raft.internal.storage.ForwardingDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;

/** Reports writes and syncs to a listener. */
public final class MeteredDisk extends ForwardingDisk {
  private final StorageListener listener;

  public MeteredDisk(Disk disk, StorageListener listener) {
    super(disk);
    this.listener = listener;
  }

  @Override
  protected DiskFile around(Path path, DiskFile file) {
    return new MeteredFile(path, file);
  }

  private final class MeteredFile extends ForwardingFile {
    private final Path path;

    MeteredFile(Path path, DiskFile file) {
      super(file);
      this.path = path;
    }

    @Override
    public void write(ByteBuffer from, long position) throws IOException {
      int bytes = from.remaining();
      super.write(from, position);
      listener.written(path, bytes);
    }

    @Override
    public void sync() throws IOException {
      long startNanos = System.nanoTime();
      super.sync();
      listener.synced(path, Duration.ofNanos(System.nanoTime() - startNanos));
    }
  }
}
