package io.holdfast.raft;

import io.holdfast.kv.cluster.ClusterControl;
import io.holdfast.kv.store.LocalStore;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.IntSupplier;

/**
 * An open store, and the cluster that it is one node of. Immutable; its parts are thread-safe.
 *
 * @param store to be closed when it is not needed any more; the cluster ends with it
 * @param cluster empty when the store is alone
 * @param announce has the other nodes know that this one serves clients at {@code HOST:PORT}, as
 *     {@link io.holdfast.kv.cluster.ClusterStatus} shows
 * @param cutOff breaks its connections with the other nodes for good, as the end of a process does;
 *     the store is still to be closed
 * @param clusterSize returns the current number of members without blocking; 1 when it is alone
 */
public record DurableNode(
    LocalStore store,
    Optional<ClusterControl> cluster,
    Consumer<String> announce,
    Runnable cutOff,
    IntSupplier clusterSize) {
  /** Creates a node that reports a cluster size of 1. */
  public DurableNode(
      LocalStore store,
      Optional<ClusterControl> cluster,
      Consumer<String> announce,
      Runnable cutOff) {
    this(store, cluster, announce, cutOff, () -> 1);
  }

  /** A store that is alone. */
  public static DurableNode alone(LocalStore store) {
    return new DurableNode(store, Optional.empty(), address -> {}, () -> {});
  }
}
