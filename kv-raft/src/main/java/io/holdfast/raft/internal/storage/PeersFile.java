package io.holdfast.raft.internal.storage;

import io.holdfast.kv.internal.logging.Log;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Caches the member list so that a restarted node can find its peers before replaying the log. If
 * the file is missing or corrupt, the startup configuration is used. Thread-safe.
 */
public final class PeersFile {
  static final String NAME = "peers";
  static final String TEMPORARY = NAME + AtomicFile.TEMPORARY;

  private static final Log logger = Log.of(PeersFile.class);
  private static final long MAGIC = 0x686F6C64_70656572L; // "holdpeer"
  private static final int VERSION = 1;

  /** An encoded member list and its version, which starts at 1. */
  public record Peers(long version, String text) {}

  private final AtomicFile file;

  /** Creates an accessor. The file is created by the first {@link #write}. */
  public PeersFile(Path folder, StorageScope scope) {
    this.file =
        new AtomicFile(
            folder.resolve(NAME), MAGIC, VERSION, scope, new FaultLatch(scope.onFault()));
  }

  /** Returns the stored list, or empty if it is missing or corrupt. */
  public synchronized Optional<Peers> read() {
    if (!file.exists()) {
      return Optional.empty();
    }
    try {
      ByteBuffer body = file.read();
      long version = body.getLong();
      return Optional.of(new Peers(version, StandardCharsets.UTF_8.decode(body).toString()));
    } catch (DamagedFileException | java.nio.BufferUnderflowException e) {
      logger.warn(
          "Ignoring the damaged member list cache: {}; the node starts from its configured list."
              + " If it is refused or cannot rejoin its cluster, move its data directory aside and"
              + " replace the node with 'cluster heal', never from a backup",
          e instanceof DamagedFileException damaged
              ? damaged.file() + ": " + damaged.found()
              : "it is too short");
      return Optional.empty();
    }
  }

  /**
   * Replaces the stored list.
   *
   * @throws DiskFullException if there is no space; the old list is kept
   * @throws StorageFaultException if the disk fails
   */
  public synchronized void write(Peers peers) {
    byte[] text = peers.text().getBytes(StandardCharsets.UTF_8);
    file.write(
        ByteBuffer.allocate(Long.BYTES + text.length).putLong(peers.version()).put(text).array());
  }

  /** Returns the underlying file, for verification. */
  public AtomicFile file() {
    return file;
  }
}
