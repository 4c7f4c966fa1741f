package io.holdfast.kv.cluster;

import java.util.concurrent.CompletableFuture;

/**
 * Inspects and changes cluster membership through any node. Thread-safe.
 *
 * <p>A change is first written to the replicated member list. The leader then applies it one step
 * at a time, and a new leader continues after a failover. An added node catches up before it can
 * vote; a removed node votes until its removal is committed. Use {@link #status} to follow
 * progress.
 *
 * <p>Futures fail with {@link io.holdfast.kv.InvalidArgumentException} for an invalid request,
 * {@link io.holdfast.kv.UnavailableException} if nothing changed and a retry may succeed, or {@link
 * io.holdfast.kv.IndeterminateException} if the outcome is unknown.
 */
public interface ClusterControl {
  /**
   * Queries every node. Nodes that do not respond within one second are reported as unreachable.
   *
   * @return the status; fails only if this node does not belong to a cluster
   */
  CompletableFuture<ClusterStatus> status();

  /**
   * Adds a node. Start it on an empty data directory with the returned token.
   *
   * @param name a unique name of 1 to 64 letters, digits, '-' and '_'
   * @param address the node's unique peer address, as {@code HOST:PORT}
   * @return a join token, valid for one data directory
   */
  CompletableFuture<String> add(String name, String address);

  /**
   * Removes a node, which should keep running until the removal completes. The request is rejected
   * if only two nodes remain, if the remaining reachable nodes would not form a majority, or if
   * another node is leaving.
   *
   * @param name the node to remove
   * @return a future that completes when the node is no longer a voter, or earlier if called on
   *     that node, because its peers stop responding to it
   */
  CompletableFuture<Void> remove(String name);

  /**
   * Transfers leadership.
   *
   * @param name the node that should become leader
   * @return a future that completes when the current leader has stepped down
   */
  CompletableFuture<Void> transfer(String name);

  /**
   * Replaces a node whose data directory is lost or corrupt, keeping its name and address. The old
   * instance can never vote again.
   *
   * @param name the node to replace
   * @return the join token for the replacement, as for {@link #add}
   */
  CompletableFuture<String> heal(String name);
}
