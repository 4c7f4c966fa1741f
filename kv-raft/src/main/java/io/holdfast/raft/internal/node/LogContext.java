package io.holdfast.raft.internal.node;

import io.holdfast.kv.Capabilities.Durability;
import io.holdfast.kv.time.Scheduler;
import io.holdfast.raft.internal.disk.FaultRelay;
import io.holdfast.raft.internal.disk.NodeStorage;
import io.holdfast.raft.internal.disk.SyncMonitor;
import io.holdfast.raft.internal.disk.WaitingDisk;
import io.holdfast.raft.internal.engine.ConsensusGroup;
import io.holdfast.raft.internal.engine.GroupSettings;
import io.holdfast.raft.internal.engine.Member;
import io.holdfast.raft.internal.link.PeerLink;
import io.holdfast.raft.internal.listener.StorageListener;
import io.holdfast.raft.internal.options.LogSettings;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The dependencies of a {@code ReplicatedLog}.
 *
 * @param identity the node's cluster identity, or null if standalone
 * @param storage the open files, which the log takes ownership of
 * @param disk started and closed by the log
 * @param faults reports fatal storage errors
 * @param scheduler runs ticks and snapshots; closed by the caller
 * @param onFatal see {@code DurableStoreOptions.onFatal}
 */
public record LogContext(
    GroupSettings group,
    @Nullable NodeIdentity identity,
    NodeStorage storage,
    SyncMonitor syncs,
    WaitingDisk disk,
    FaultRelay faults,
    Durability durability,
    LogSettings settings,
    PeerLink link,
    @Nullable PeerPort port,
    ConsensusGroup.Opener opener,
    Scheduler scheduler,
    StorageListener listener,
    Consumer<? super Throwable> onFatal) {
  /** Returns whether this is a cluster node. */
  public boolean hasPeers() {
    return identity != null;
  }

  /** Returns a member's configured name, for messages. */
  public String nameOf(Member member) {
    return identity == null ? member.toString() : identity.book().nameOf(member.endpoint());
  }

  /** Describes this node for messages. */
  public String description() {
    return identity == null ? "standalone node" : "node " + nameOf(group.self());
  }
}
