package io.holdfast.raft.engine;

import io.holdfast.kv.HoldfastException;
import io.holdfast.raft.engine.internal.jraft.SoleVoter;
import io.holdfast.raft.link.PeerLink;
import io.holdfast.raft.link.internal.JRaftProtobuf;
import java.time.Duration;
import java.util.Optional;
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
