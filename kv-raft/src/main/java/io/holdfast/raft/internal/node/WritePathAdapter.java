package io.holdfast.raft.internal.node;

import io.holdfast.kv.internal.engine.command.Command;
import io.holdfast.kv.internal.engine.command.WallTime;
import io.holdfast.raft.internal.apply.LeaderState;
import io.holdfast.raft.internal.engine.ConsensusGroup;
import io.holdfast.raft.internal.engine.Member;
import io.holdfast.raft.internal.read.ReadBarrier;
import io.holdfast.raft.internal.write.WritePath;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Adapts the node for the write path. Thread-safe.
 *
 * @param cluster supplies null for a standalone node
 */
public record WritePathAdapter(
    LogContext spec,
    LeaderState leaderState,
    ReadBarrier barrier,
    Supplier<ConsensusGroup> joined,
    Supplier<@Nullable MembershipService> cluster)
    implements WritePath.Node {
  @Override
  public ConsensusGroup group() {
    return joined.get();
  }

  /** A standalone node never forwards writes. */
  @Override
  public boolean leadsIn(long term) {
    return !spec.hasPeers() || leaderState.isLeaderIn(term);
  }

  @Override
  public boolean hasPeers() {
    return spec.hasPeers();
  }

  @Override
  public @Nullable WallTime majorityTime() {
    MembershipService members = cluster.get();
    return members == null || group().isSoleVoter() ? WallTime.NEVER : members.majorityTime();
  }

  @Override
  public boolean datesBuckets() {
    MembershipService members = cluster.get();
    return members == null || members.supports(Command.CreateBucketAt.FORMAT);
  }

  @Override
  public boolean hasRoom() {
    return spec.storage().log().hasRoomAhead();
  }

  @Override
  public void batched(int commands, long bytes) {
    spec.listener().batched(commands, bytes);
  }

  /**
   * Falls back to a read barrier, which also advances the commit index but needs more messages. Its
   * result is irrelevant here.
   */
  @Override
  @SuppressWarnings("FutureReturnValueIgnored")
  public void catchUp(Member leader, long term, long committed) {
    if (committed == 0 || !group().learnCommitted(leader, term, committed)) {
      barrier.await();
    }
  }
}
