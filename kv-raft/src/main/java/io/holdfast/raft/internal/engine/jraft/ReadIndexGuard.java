package io.holdfast.raft.internal.engine.jraft;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.closure.ReadIndexClosure;
import com.alipay.sofa.jraft.core.State;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.option.ReadOnlyOption;
import com.alipay.sofa.jraft.util.ThreadPoolsFactory;
import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.UnavailableException;
import io.holdfast.raft.internal.engine.ReadConfirmation;
import io.holdfast.raft.internal.storage.VoteFile;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;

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
  private static final byte[] NO_CONTEXT = new byte[0];

  /**
   * Call before a round. Returns the argument for {@link #after}. Can take the node's lock, so the
   * caller must not be inside a callback of JRaft.
   */
  long before() {
    long term = term();
    return node.getNodeState() == State.STATE_FOLLOWER || leadsAsVoter() ? term : REFUSED;
  }

  /**
   * Runs a round. A leader reports the result under a monitor that JRaft takes under the node's
   * lock. So neither the readers nor the start of a round, which can follow from that callback and
   * needs the lock, run on the calling thread. A follower has no such monitor.
   */
  public void confirm(ReadConfirmation confirmation) {
    long term = term();
    if (node.getNodeState() == State.STATE_FOLLOWER) {
      readIndex(confirmation, term, true);
    } else if (!inPool(() -> readIndex(confirmation, before(), false))) {
      readIndex(confirmation, REFUSED, false);
    }
  }

  private void readIndex(ReadConfirmation confirmation, long before, boolean asFollower) {
    try {
      node.readIndex(
          ReadOnlyOption.ReadOnlySafe,
          NO_CONTEXT,
          new ReadIndexClosure() {
            @Override
            public void run(Status result, long index, byte[] context) {
              Status status = after(before, result);
              Runnable readers =
                  status.isOk()
                      ? confirmation::confirmed
                      : () -> confirmation.failed(() -> JRaftErrors.ofRead(status));
              // Success implies the same term, so a follower has not become leader meanwhile.
              if ((asFollower && status.isOk()) || !inPool(readers)) {
                readers.run();
              }
            }
          });
    } catch (IllegalStateException e) {
      // JRaft also calls the closure; only the first result counts.
      confirmation.failed(
          () -> new UnavailableException("the store is closing; open it again to read", e));
    }
  }

  /** Returns false if no thread is available for {@code task}. */
  boolean inPool(Runnable task) {
    try {
      var _ = ThreadPoolsFactory.runInThread(node.getGroupId(), task);
      return true;
    } catch (RejectedExecutionException noThread) {
      return false;
    }
  }

  /** Returns the result of a round that JRaft has finished with {@code status}. */
  public Status after(long before, Status status) {
    return !status.isOk() || (before != REFUSED && before == term())
        ? status
        : new Status(RaftError.EAGAIN, "the leader is changing or is being removed");
  }

  /** Returns the stored term, or a negative number if the node is stopping. */
  long term() {
    try {
      return vote.read().term();
    } catch (HoldfastException stopping) {
      return REFUSED;
    }
  }

  private boolean leadsAsVoter() {
    return voters().contains(node.getNodeId().getPeerId());
  }

  /** Returns a leader's voters, or none on any other node. Takes the node's lock. */
  List<PeerId> voters() {
    try {
      return node.listPeers();
    } catch (IllegalStateException notLeader) {
      return List.of();
    }
  }
}
