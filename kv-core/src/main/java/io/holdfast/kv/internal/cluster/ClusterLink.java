package io.holdfast.kv.internal.cluster;

import io.holdfast.kv.cluster.ClusterControl;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Lets the server of a node talk to the servers of the other nodes, apart from consensus traffic.
 * Thread-safe and non-blocking.
 */
public interface ClusterLink {
  /** Returns this node's name. */
  String self();

  /**
   * Returns the leader's name, or an empty string. Names this node only once it has applied all
   * earlier terms.
   */
  String leader();

  /** Returns the name of the other node whose heartbeats are arriving, or an empty string. */
  default String activeLeader() {
    return "";
  }

  /** Returns the names of the other members. */
  List<String> peers();

  /** Returns the membership controls. */
  ClusterControl control();

  /** Sends a request, which fails within a few seconds if there is no response. */
  CompletableFuture<byte[]> send(String peer, byte[] request);

  /** Sets the handler of the other nodes' requests, which must not block. */
  void serve(Function<byte[], CompletionStage<byte[]>> handler);

  /** Describes the nodes of other clusters that were in contact with this node within 10 s. */
  default List<String> otherClusters() {
    return List.of();
  }
}
