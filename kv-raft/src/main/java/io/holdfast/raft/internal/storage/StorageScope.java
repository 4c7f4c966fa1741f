package io.holdfast.raft.internal.storage;

import io.holdfast.kv.HoldfastException;
import java.util.function.Consumer;

/**
 * The context shared by a directory's files.
 *
 * @param owner the directory ID required in log and vote files
 * @param cluster the cluster ID hash required in snapshots, which move between nodes
 * @param presence whether files may be missing
 * @param disk the file system
 * @param onFault called before a fatally failing call returns, so that the node can stop first;
 *     must not throw or call the storage
 */
public record StorageScope(
    long owner,
    long cluster,
    Presence presence,
    Disk disk,
    Consumer<? super HoldfastException> onFault) {

  /** Returns a scope on the real disk without a data directory, in which files may be created. */
  public static StorageScope standalone() {
    return new StorageScope(0, 0, Presence.MAY_BE_NEW, Disk.real(), fault -> {});
  }

  /** Returns a copy with the given fault listener. */
  public StorageScope onFault(Consumer<? super HoldfastException> listener) {
    return new StorageScope(owner, cluster, presence, disk, listener);
  }

  /** Returns a copy that uses the given disk. */
  public StorageScope over(Disk other) {
    return new StorageScope(owner, cluster, presence, other, onFault);
  }

  /** Returns a copy with the given policy for missing files. */
  public StorageScope with(Presence other) {
    return new StorageScope(owner, cluster, other, disk, onFault);
  }
}
