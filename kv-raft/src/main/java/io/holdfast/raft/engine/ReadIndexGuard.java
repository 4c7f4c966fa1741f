package io.holdfast.raft.engine;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.core.State;
import com.alipay.sofa.jraft.error.RaftError;
import io.holdfast.kv.HoldfastException;
import io.holdfast.raft.storage.VoteFile;

/**
 * Refuses ReadIndex on a leader that is being removed. JRaft counts the leader towards a majority
 * of the new voters even if it is not one of them, so another leader may already have committed
 * writes (guarantee G1). Thread-safe.
 *
 * <p>No leader removes itself, so this state begins only with an election. A check before the round
 * therefore holds for as long as the term does.
 */
record ReadIndexGuard(Node node, VoteFile vote) {
  private static final long REFUSED = -1;

  /** Call before a round. Returns the argument for {@link #after}. */
  long before() {
    long term = term();
    return node.getNodeState() == State.STATE_FOLLOWER || leadsAsVoter() ? term : REFUSED;
  }

  /** Returns the result of a round that JRaft has finished with {@code status}. */
  Status after(long before, Status status) {
    return !status.isOk() || (before != REFUSED && before == term())
        ? status
        : new Status(RaftError.EAGAIN, "the leader is changing or is being removed");
  }

  private long term() {
    try {
      return vote.read().term();
    } catch (HoldfastException stopping) {
      return REFUSED;
    }
  }

  private boolean leadsAsVoter() {
    try {
      return node.listPeers().contains(node.getNodeId().getPeerId());
    } catch (IllegalStateException notLeader) {
      return false;
    }
  }
}
