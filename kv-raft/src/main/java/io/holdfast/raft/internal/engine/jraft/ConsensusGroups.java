package io.holdfast.raft.internal.engine.jraft;

import io.holdfast.kv.HoldfastException;
import io.holdfast.raft.internal.engine.ConsensusGroup;
import io.holdfast.raft.internal.engine.GroupSettings;
import io.holdfast.raft.internal.engine.GroupStorage;
import io.holdfast.raft.internal.engine.Replica;
import io.holdfast.raft.internal.engine.StandaloneGroup;
import io.holdfast.raft.internal.link.JRaftProtobuf;
import io.holdfast.raft.internal.link.PeerLink;
import java.util.concurrent.Executor;

/** Opens a group with SOFAJRaft, or without it if this node is the only voter. */
public final class ConsensusGroups {
  private ConsensusGroups() {}

  /**
   * Restores the latest snapshot into {@code replica} and starts the node.
   *
   * <p>A node that has always been the only voter runs without JRaft. It uses the same file
   * formats, so JRaft can take over when the group grows.
   *
   * @param background writes snapshots; other callbacks run on the group's threads
   * @throws HoldfastException if the node cannot start
   */
  public static ConsensusGroup open(
      GroupSettings settings,
      GroupStorage storage,
      PeerLink link,
      Executor background,
      Replica replica) {
    JRaftProtobuf.quiet();
    storage.snapshots().requireCovers(storage.log().firstIndex());
    return SoleVoter.of(settings, storage, replica::voting).isSoleVoter()
        ? StandaloneGroup.open(settings, storage, background, replica)
        : EngineGroup.open(settings, storage, link, background, replica);
  }
}
