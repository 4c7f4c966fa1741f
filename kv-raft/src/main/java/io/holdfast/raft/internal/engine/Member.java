package io.holdfast.raft.internal.engine;

import com.alipay.sofa.jraft.util.Endpoint;

/**
 * A node's Raft identity, which is independent of its address. JRaft sees it as host {@code
 * node-<number>} and port {@code incarnation}.
 *
 * @param number unique in the cluster, starting at 1
 * @param incarnation starts at 0 and is incremented when the node is replaced
 */
public record Member(int number, int incarnation) {
  private static final String HOST = "node-";

  /** Checks the ranges. */
  public Member {
    if (number < 1 || incarnation < 0) {
      throw new IllegalArgumentException(
          "invalid member "
              + number
              + "/"
              + incarnation
              + ": the number must be positive and the incarnation must not be negative");
    }
  }

  /** Converts a logical endpoint to a member. */
  public static Member at(Endpoint peer) {
    return new Member(Integer.parseInt(peer.getIp().substring(HOST.length())), peer.getPort());
  }

  /** Returns the logical endpoint used by the transport. */
  public Endpoint endpoint() {
    return new Endpoint(HOST + number, incarnation);
  }

  @Override
  public String toString() {
    return HOST + number + ":" + incarnation;
  }
}
