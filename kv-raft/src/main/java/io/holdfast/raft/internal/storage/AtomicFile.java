package io.holdfast.raft.internal.storage;

import io.holdfast.kv.internal.ServerMessages;
import io.holdfast.raft.internal.storage.Disk.NoSpaceException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.zip.CRC32C;

/**
 * A small checksummed file, replaced atomically by write, sync, rename and directory sync. The
 * format is magic (8 bytes), version (4), directory ID (8), body length (4), body and CRC32C (4).
 * Not thread-safe.
 */
public final class AtomicFile {
  /** The suffix of a file that is not yet complete. */
  public static final String TEMPORARY = ".tmp";

  private static final int HEADER_BYTES = 24;
  private static final int MAX_BYTES = 1 << 20;

  private final Path path;
  private final long magic;
  private final int version;
  private final long owner;
  private final Disk disk;
  private final FaultLatch latch;

  public AtomicFile(Path path, long magic, int version, StorageScope scope, FaultLatch latch) {
    this.path = path;
    this.magic = magic;
    this.version = version;
    this.owner = scope.owner();
    this.disk = scope.disk();
    this.latch = latch;
  }

  public Path path() {
    return path;
  }

  public boolean exists() {
    try {
      return disk.exists(path);
    } catch (IOException e) {
      throw latch.failed("checking whether a file exists", path, e);
    }
  }

  /** Reads and verifies the body. */
  public ByteBuffer read() {
    var bytes = readAll();
    if (bytes.limit() < HEADER_BYTES + Integer.BYTES) {
      throw new DamagedFileException(
          path, bytes.limit(), "the file ends after %s bytes".formatted(bytes.limit()));
    }
    int crcAt = bytes.limit() - Integer.BYTES;
    if (bytes.getLong(0) == magic
        && bytes.getInt(8) > version
        && bytes.getInt(crcAt) == crc(bytes, crcAt)) {
      throw new DirectoryRefusedException(
          "%s has format version %s, this release reads up to %s: use a newer release"
              .formatted(path, bytes.getInt(8), version));
    }
    if (bytes.getInt(crcAt) != crc(bytes, crcAt)) {
      throw new DamagedFileException(
          path,
          0,
          "checksum %08x, expected %08x".formatted(crc(bytes, crcAt), bytes.getInt(crcAt)));
    }
    if (bytes.getLong(0) != magic || bytes.getInt(8) != version) {
      throw new DamagedFileException(
          path,
          0,
          "found format %x version %s, expected %x version %s"
              .formatted(bytes.getLong(0), bytes.getInt(8), magic, version));
    }
    if (bytes.getLong(12) != owner) {
      throw new DamagedFileException(
          path,
          12,
          "the file belongs to data directory %x, expected %x".formatted(bytes.getLong(12), owner));
    }
    if (bytes.getInt(20) != crcAt - HEADER_BYTES) {
      throw new DamagedFileException(
          path,
          20,
          "body of %s bytes, expected %s".formatted(crcAt - HEADER_BYTES, bytes.getInt(20)));
    }
    return bytes.slice(HEADER_BYTES, crcAt - HEADER_BYTES);
  }

  private ByteBuffer readAll() {
    try (var file = disk.open(path)) {
      long size = file.size();
      if (size > MAX_BYTES) {
        throw new DamagedFileException(
            path,
            MAX_BYTES,
            "the file has %s bytes, expected at most %s".formatted(size, MAX_BYTES));
      }
      var bytes = ByteBuffer.allocate((int) size);
      file.read(bytes, 0);
      return bytes.flip();
    } catch (IOException e) {
      throw Shortage.unreadable(path, e);
    }
  }

  /** Replaces the content; returns once it is durable. */
  public void write(byte[] body) {
    var bytes = ByteBuffer.allocate(HEADER_BYTES + body.length + Integer.BYTES);
    bytes.putLong(magic).putInt(version).putLong(owner).putInt(body.length).put(body);
    bytes.putInt(crc(bytes, bytes.position()));
    var temporary = path.resolveSibling(path.getFileName() + TEMPORARY);
    replace(temporary, bytes.flip());
    try {
      disk.syncFolder(folder());
    } catch (IOException e) {
      throw latch.failed("replacing a file", path, e);
    }
  }

  private void replace(Path temporary, ByteBuffer bytes) {
    try {
      disk.delete(temporary);
      try {
        try (var file = disk.create(temporary)) {
          file.write(bytes, 0);
          file.sync();
        }
        disk.rename(temporary, path);
      } catch (NoSpaceException e) {
        disk.delete(temporary);
        throw new DiskFullException(
            ServerMessages.NO_SPACE
                + " to replace "
                + path
                + ": the file is unchanged; free space to resume writes",
            e);
      }
    } catch (IOException e) {
      throw latch.failed("writing a file", temporary, e);
    }
  }

  /**
   * Rewrites the file in place and syncs it, which needs no free space. After a failed fsync, a
   * restart could otherwise rely on content that exists only in the page cache.
   */
  public void settle() {
    var bytes = readAll();
    try (var file = disk.open(path)) {
      file.write(bytes, 0);
      file.sync();
      disk.syncFolder(folder());
    } catch (IOException e) {
      throw latch.failed("writing a file", path, e);
    }
  }

  private Path folder() {
    var parent = path.getParent();
    return parent == null ? Path.of("") : parent;
  }

  private static int crc(ByteBuffer bytes, int end) {
    var crc = new CRC32C();
    crc.update(bytes.duplicate().position(0).limit(end));
    return (int) crc.getValue();
  }
}
