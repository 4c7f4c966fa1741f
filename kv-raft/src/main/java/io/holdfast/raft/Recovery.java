package io.holdfast.raft;

import io.holdfast.raft.internal.store.DirectoryRecovery;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Creates a new store from a backup or from one node's data directory. The result starts standalone
 * or as the first node of a new cluster. Stop all nodes of the old store first.
 *
 * <p>New fencing tokens and revisions exceed all earlier ones, including those that the source does
 * not contain, provided that this machine's clock is not behind any clock under which the old store
 * created a bucket. Otherwise, set {@link RecoveryOptions#tokenFloor}. All locks are released.
 */
public interface Recovery {
  /**
   * Prepares a restore or recovery.
   *
   * @param options the settings
   * @return an immutable object that can be used repeatedly
   */
  static Recovery with(RecoveryOptions options) {
    return new DirectoryRecovery(options);
  }

  /**
   * Restores a backup without loading it into memory. An unfinished restore cannot be started.
   *
   * @param backup the backup file
   * @param directory a new or empty data directory
   * @return a description of the new store
   * @throws io.holdfast.kv.DamagedException if the backup is truncated, corrupt or too new
   * @throws io.holdfast.kv.HoldfastException if the directory is not empty
   * @throws IOException if a file cannot be read or written
   */
  default RecoveryReport restore(Path backup, Path directory) throws IOException {
    return restore(backup, directory, report -> {});
  }

  /**
   * Restores a backup as {@link #restore(Path, Path)} does, if the caller accepts the result.
   *
   * @param backup the backup file
   * @param directory a new or empty data directory
   * @param confirm called before anything is written; may throw to cancel
   * @return a description of the new store
   * @throws IOException if a file cannot be read or written
   */
  RecoveryReport restore(Path backup, Path directory, Consumer<RecoveryReport> confirm)
      throws IOException;

  /**
   * Turns a stopped node's directory into a new store. Writes that only other nodes had are lost.
   * This needs as much heap as the node, and keeps the old files in the subdirectory {@code
   * before-recovery}. If it is interrupted, call it again.
   *
   * @param directory the data directory; recover only one directory of a cluster
   * @param confirm called before the data is replaced; may throw to cancel
   * @return a description of the new store, or empty if this call only finished an interrupted one
   * @throws io.holdfast.kv.DamagedException if the data is corrupt
   * @throws io.holdfast.kv.HoldfastException if the directory is in use or has no data
   * @throws IOException if a file cannot be read or written
   */
  Optional<RecoveryReport> recover(Path directory, Consumer<RecoveryReport> confirm)
      throws IOException;
}
