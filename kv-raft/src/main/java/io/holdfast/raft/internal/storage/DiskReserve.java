package io.holdfast.raft.internal.storage;

import io.holdfast.raft.internal.storage.Disk.NoSpaceException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/**
 * A ballast file that reserves space for essential writes on a full disk (guarantee G15). Not
 * thread-safe.
 */
final class DiskReserve {
  /** One typical file system block. */
  private static final int BYTES = 4096;

  private final Path path;
  private final Disk disk;
  private final FaultLatch latch;
  private boolean kept;

  DiskReserve(Path path, Disk disk, FaultLatch latch) {
    this.path = path;
    this.disk = disk;
    this.latch = latch;
  }

  /** Reserves the space if it is available and not already reserved. */
  void reserve() {
    if (kept) {
      return;
    }
    try {
      if (exists()) {
        kept = true;
        return;
      }
      disk.delete(path);
      try (var file = disk.create(path)) {
        file.write(ByteBuffer.allocate(BYTES), 0);
        file.sync();
        kept = true;
      } catch (NoSpaceException full) {
        disk.delete(path);
      }
    } catch (IOException e) {
      throw latch.failed("reserving disk space", path, e);
    }
  }

  /** Checks for a complete file, since a crash may have truncated it. */
  private boolean exists() throws IOException {
    if (!disk.exists(path)) {
      return false;
    }
    try (var file = disk.open(path)) {
      return file.size() == BYTES;
    }
  }

  /** Releases the reserved space. */
  void release() {
    try {
      disk.delete(path);
      kept = false;
    } catch (IOException e) {
      throw latch.failed("releasing reserved disk space", path, e);
    }
  }
}
