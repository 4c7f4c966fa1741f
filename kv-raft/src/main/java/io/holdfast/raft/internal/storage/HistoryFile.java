package io.holdfast.raft.internal.storage;

import io.holdfast.kv.internal.logging.Log;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Stores a summary of a cluster node's committed terms. It lies beside the vote file, where the
 * first release ignores it. A missing or corrupt file is rebuilt as entries are applied. Not
 * thread-safe.
 */
public final class HistoryFile {
  private static final Log logger = Log.of(HistoryFile.class);
  private static final long MAGIC = 0x686F6C64_68697374L; // "holdhist"
  private static final int VERSION = 1;

  private final AtomicFile file;

  /** Creates an accessor. The file is created by the first {@link #write}. */
  public HistoryFile(Path folder, StorageScope scope) {
    this.file =
        new AtomicFile(
            folder.resolve("history"), MAGIC, VERSION, scope, new FaultLatch(scope.onFault()));
  }

  /** Returns the content, or empty if the file is missing or corrupt. */
  public Optional<ByteBuffer> read() {
    try {
      return file.exists() ? Optional.of(file.read()) : Optional.empty();
    } catch (DamagedFileException e) {
      logger.warn("Ignoring the damaged term history: {}: {}", e.file(), e.found());
      return Optional.empty();
    }
  }

  /** Replaces the content durably, or throws {@link DiskFullException} and keeps it. */
  public void write(byte[] content) {
    file.write(content);
  }

  /** Returns the underlying file, for verification. */
  public AtomicFile file() {
    return file;
  }
}
