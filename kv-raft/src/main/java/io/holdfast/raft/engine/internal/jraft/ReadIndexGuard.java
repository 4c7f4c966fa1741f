package io.holdfast.raft.engine.internal.jraft;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.core.State;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.util.ThreadPoolsFactory;
import io.holdfast.kv.HoldfastException;
import io.holdfast.raft.storage.VoteFile;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.LongConsumer;

/**
 * Refuses ReadIndex on a leader that is being removed. JRaft counts the leader towards a majority
 * of the new voters even if it is not one of them, so another leader may already have committed
 * writes (guarantee G1). Thread-safe.
 *
 * <p>No leader removes itself, so this state begins only with an election. A check before the round
 * therefore holds for as long as the term does.
 */
public record ReadIndexGuard(Node node, VoteFile vote) {
  private static final long REFUSED = -1;

  /**
   * Call before a round. Returns the argument for {@link #after}. Can take the node's lock, so the
   * caller must not be inside a callback of JRaft.
   */
  long before() {
    long term = term();
    return node.getNodeState() == State.STATE_FOLLOWER || leadsAsVoter() ? term : REFUSED;
  }

  /**
   * Passes the result of {@link #before} to {@code round}, on another thread if that needs the
   * node's lock. A round often starts in the callback of the previous one, which holds a monitor
   * that JRaft takes under that lock.
   */
  public void begin(LongConsumer round) {
    long term = term();
    if (node.getNodeState() == State.STATE_FOLLOWER) {
      round.accept(term);
      return;
    }
    try {
      var unused = ThreadPoolsFactory.runInThread(node.getGroupId(), () -> round.accept(before()));
    } catch (RejectedExecutionException noThread) {
      round.accept(REFUSED);
    }
  }

  /** Returns the result of a round that JRaft has finished with {@code status}. */
  public Status after(long before, Status status) {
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
