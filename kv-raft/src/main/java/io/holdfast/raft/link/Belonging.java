package io.holdfast.raft.link;

import com.alipay.sofa.jraft.util.Endpoint;
import io.holdfast.kv.InvalidArgumentException;

/**
 * Checks during the handshake that a peer belongs to the same cluster. Thread-safe. Runs on transport threads and may block only during bootstrap.
 */
public interface Belonging {
  /**
 * Returns the cluster identity to send in a handshake, at most 255 bytes.
 */
  String told();

  /**
 * Evaluates the cluster identity sent by an already identified peer.
 */
  Verdict hear(Endpoint peer, String told);

  /**
 * The result of the check.
 */
  sealed interface Verdict {}

  /**
 * Both nodes belong to the same cluster.
 */
  record Together() implements Verdict {}

  /**
 * Bootstrap is incomplete, so no requests may be exchanged yet.
 */
  record NotBegun() implements Verdict {}

  /**
 * The nodes belong to different clusters.
 * @param why an explanation logged on both nodes, at most 255 bytes
 */
  record Apart(String why) implements Verdict {}

  /**
 * Returns a check that accepts peers with the given cluster ID.
 */
  static Belonging to(String cluster) {
    if (cluster.isEmpty()) {
      throw new InvalidArgumentException("the cluster's id is empty: nodes of others would get in");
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
                "it belongs to cluster '%s', this node to '%s': check the addresses of both"
                    .formatted(told, cluster));
      }
    };
  }
}
