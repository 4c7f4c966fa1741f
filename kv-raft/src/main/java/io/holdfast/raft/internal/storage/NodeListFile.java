package io.holdfast.raft.internal.storage;

import io.holdfast.kv.internal.logging.Log;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/**
 * Stores a digest of the configured node list, so that the list stays valid after every peer on it
 * has moved. It lies beside the vote file, where earlier releases ignore it. Not thread-safe.
 */
public final class NodeListFile {
  private static final Log logger = Log.of(NodeListFile.class);
  private static final long MAGIC = 0x686F6C64_6C697374L; // "holdlist"
  private static final int VERSION = 1;

  private final AtomicFile file;

  public NodeListFile(Path folder, StorageScope scope) {
    this.file =
        new AtomicFile(
            folder.resolve("nodes"), MAGIC, VERSION, scope, new FaultLatch(scope.onFault()));
  }

  /** Returns whether the file is intact and holds {@code digest}. */
  public boolean holds(String digest) {
    try {
      return file.exists() && file.read().equals(StandardCharsets.UTF_8.encode(digest));
    } catch (DamagedFileException e) {
      logger.warn("Ignoring the damaged record of the node list: {}: {}", e.file(), e.found());
      return false;
    }
  }

  /** Stores {@code digest} if there is space, because a node must start on a full disk too. */
  public void store(String digest) {
    try {
      if (!holds(digest)) {
        file.write(digest.getBytes(StandardCharsets.UTF_8));
      }
    } catch (DiskFullException e) {
      logger.warn("No space to record the node list; update the list if all other nodes move");
    }
  }

  /** Returns the underlying file, for verification. */
  public AtomicFile file() {
    return file;
  }
}
