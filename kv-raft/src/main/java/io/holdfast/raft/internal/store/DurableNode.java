package io.holdfast.raft.internal.store;

import io.holdfast.kv.cluster.ClusterControl;
import io.holdfast.kv.internal.cluster.ClusterLink;
import io.holdfast.kv.internal.engine.store.LocalStore;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.IntSupplier;

/**
 * An open store with its cluster controls. Thread-safe.
 *
 * @param store the store; closing it stops this node
 * @param cluster the cluster controls, or empty for a standalone store
 * @param announce publishes this node's client address, as {@code HOST:PORT}, in the cluster status
 * @param cutOff permanently drops all peer connections to simulate a crash; the store must still be
 *     closed
 * @param clusterSize returns the current member count without blocking; 1 if standalone
 * @param link the connection to the other nodes' servers, or empty for a standalone store
 */
public record DurableNode(
    LocalStore store,
    Optional<ClusterControl> cluster,
    Consumer<String> announce,
    Runnable cutOff,
    IntSupplier clusterSize,
    Optional<ClusterLink> link) {
  /** Creates a node that reports a cluster size of 1. */
  public DurableNode(
      LocalStore store,
      Optional<ClusterControl> cluster,
      Consumer<String> announce,
      Runnable cutOff) {
    this(store, cluster, announce, cutOff, () -> 1, Optional.empty());
  }

  /**
   * Wraps a standalone store.
   *
   * @param store the store
   * @return a node without a cluster
   */
  public static DurableNode alone(LocalStore store) {
    return new DurableNode(store, Optional.empty(), address -> {}, () -> {});
  }
}
