package io.holdfast.raft.internal.link;

import com.alipay.sofa.jraft.util.Endpoint;
import io.holdfast.kv.InvalidArgumentException;
import org.jspecify.annotations.Nullable;

/**
 * Checks during the handshake that a peer belongs to the same cluster. Thread-safe. Only {@link
 * #hear} and {@link #superseded} may block; the others run on event loops.
 */
public interface Belonging {
  /** Returns the cluster identity to send in a handshake, at most 255 bytes. */
  String told();

  /** Evaluates the cluster identity sent by an already identified peer. */
  Verdict hear(Endpoint peer, String told);

  /** Returns a node's name for messages. The default is its logical endpoint. */
  default String nameOf(Endpoint node) {
    return node.toString();
  }

  /**
   * Responds to {@link NettyLink#inquire}. The sender is not identified, so only reports may
   * change.
   */
  default String answer(String inquiry) {
    return "";
  }

  /**
   * Compares the clusters before anything else in a hello, because node numbers and incarnations
   * mean nothing in another cluster.
   *
   * @param to the node that the peer expects at this address
   * @return the reason to reject a peer of another cluster, or null if it may belong to this one
   */
  default @Nullable String compareClusters(Endpoint to, String told) {
    return null;
  }

  /** Returns what a peer that has rejected this node learns about it, or an empty string. */
  default String details() {
    return "";
  }

  /** Receives the {@link #details} of the node at a peer's address, which has rejected this one. */
  default void rejectedBy(String details) {}

  /** Called when a peer expects a later incarnation at this node's address. */
  default void superseded() {}

  /**
   * Returns whether a mismatch of identities needs no report, because this node or the peer that
   * sent {@code told} is empty and about to join.
   */
  default boolean isJoinPending(String told) {
    return false;
  }

  /** The result of the check. */
  sealed interface Verdict {}

  /** Both nodes belong to the same cluster. */
  record Together() implements Verdict {}

  /** Bootstrap is incomplete, so no requests may be exchanged yet. */
  record NotBegun() implements Verdict {}

  /**
   * The nodes belong to different clusters.
   *
   * @param why an explanation logged on both nodes, at most 255 bytes
   */
  record Apart(String why) implements Verdict {}

  /** Returns a check that accepts peers with the given cluster ID. */
  static Belonging to(String cluster) {
    if (cluster.isEmpty()) {
      throw new InvalidArgumentException("the cluster id must not be empty");
    }
    return new Belonging() {
      @Override
      public String told() {
        return cluster;
      }

      @Override
      public Verdict hear(Endpoint peer, String told) {
        return told.equals(cluster)
            ? new Together()
            : new Apart(
                ("the peer belongs to cluster '%s', this node to '%s': check the addresses of "
                        + "both")
                    .formatted(told, cluster));
      }
    };
  }
}
