package io.holdfast.raft.internal.engine;

import io.holdfast.raft.internal.link.PeerLink;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executor;

/** One node's membership in a consensus group. Thread-safe. */
public interface ConsensusGroup extends AutoCloseable {
  /** A factory for groups. */
  @FunctionalInterface
  interface Opener {
    /** Restores the latest snapshot into {@code replica} and starts the node. */
    ConsensusGroup open(
        GroupSettings settings,
        GroupStorage storage,
        PeerLink link,
        Executor background,
        Replica replica);
  }

  /**
   * Proposes an entry in the given term without blocking. The caller must keep pending proposals
   * well below JRaft's queue size.
   */
  void propose(long term, byte[] entry, Proposal proposal);

  /**
   * Sends a request to a peer's {@link Replica#asked} without blocking. Requests to one peer arrive
   * in order.
   */
  void ask(Member peer, byte[] request, Duration timeout, PeerAnswer answer);

  /** Returns the locally known commit index, or possibly 0 once the group is closing. */
  long committed();

  /**
   * Advances the commit index as the leader's next heartbeat would. Returns false if this node has
   * no entry of that term or follows another leader.
   */
  boolean learnCommitted(Member leader, long term, long committed);

  /** Returns the voter controls, or empty for a standalone group. */
  Optional<Voters> voters();

  /**
   * Returns whether this node is the only voter in every known configuration, so that reads need no
   * quorum.
   */
  boolean isSoleVoter();

  /** Returns whether a thread that the open group needs has ended. */
  default boolean hasDeadThread() {
    return false;
  }

  /**
   * Performs a Raft ReadIndex: confirms leadership with a quorum, then waits until the commit index
   * is applied locally.
   */
  void confirmReads(ReadConfirmation confirmation);

  /**
   * Takes a snapshot, unless one is in progress, and then compacts the log. Always runs {@code
   * done}.
   */
  void takeSnapshot(Runnable done);

  /**
   * Takes a snapshot if needed and possible, compacts the log up to the latest snapshot, then runs
   * {@code done} (guarantee G15).
   */
  void makeRoom(Runnable done);

  /**
   * Stops this node's threads, logging a warning if they take more than a few seconds. Idempotent.
   */
  @Override
  void close();
}
