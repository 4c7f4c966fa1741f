package io.holdfast.raft.internal.engine;

import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.internal.engine.log.AppliedState;
import io.holdfast.raft.internal.storage.DiskFullException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The callbacks that a consensus group makes on one node. {@link #apply}, {@link #refused}, {@link
 * #capture}, {@link #restore} and the leadership callbacks run on the apply thread; the rest may
 * run on any.
 */
public interface Replica {
  /**
   * Applies a committed entry. Entries arrive in index order, once per process start.
   *
   * @param own the pending local proposal, or null
   * @throws RuntimeException if applying fails, which stops the node
   */
  void apply(long index, long term, ByteBuffer entry, @Nullable Proposal own);

  /**
   * Completes a proposal without logging it if all its commands would be rejected, and returns
   * whether it did. Valid only for a sole voter with nothing in flight.
   */
  boolean refused(Proposal own);

  /** Called when this node is leader and has applied all entries of earlier terms. */
  void leading(long term);

  /** Called when this node loses leadership. */
  void notLeading();

  /** Called when this node starts following a leader. */
  void following(Member leader, long term);

  /** Called when this follower loses its leader. */
  void notFollowing();

  /**
   * Reports that the leader of {@code term} has sent entries up to {@code index}. Must not block.
   */
  void received(long term, long index);

  /** Reports that a read waits for an entry whose commit this follower has not learned. */
  void awaitsCommit(long index);

  /**
   * Reports the voters of a configuration about to be appended, including old voters during joint
   * consensus.
   */
  void voting(Set<Member> voters);

  /**
   * Handles a {@link ConsensusGroup#ask} request on a transport thread. Requests from one peer
   * arrive serially and in order.
   *
   * @param answer receives the response once, on any thread
   */
  void asked(byte[] request, Consumer<byte[]> answer);

  /** Returns whether {@link #asked} never blocks on a request that starts with this byte. */
  boolean answersQuickly(byte firstByte);

  /** Captures the state as of the last applied entry. */
  AppliedState.Captured capture();

  /** Called when the last captured snapshot is durable. */
  void snapshotTaken(long index, long bytes, Duration took);

  /** Replaces the state with a snapshot. */
  void restore(InputStream snapshot) throws IOException;

  /** Reports a fatal failure, before any message that depends on the failed step is sent. */
  void stopped(HoldfastException cause);

  /** Reports that entries are waiting for disk space. Nothing is lost. */
  void diskFull(DiskFullException cause);

  /** Reports that space is available and the waiting entries have been written. */
  void diskHasRoom();
}
