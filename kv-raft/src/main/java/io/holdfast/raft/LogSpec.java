package io.holdfast.raft;

import io.holdfast.raft.engine.Member;
import io.holdfast.kv.Capabilities.Durability;
import io.holdfast.kv.time.Scheduler;
import io.holdfast.raft.engine.ConsensusGroup;
import io.holdfast.raft.engine.GroupSettings;
import io.holdfast.raft.link.PeerLink;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The dependencies of a {@link ReplicatedLog}.
 * @param place the node's cluster identity, or null if standalone
 * @param storage the open files, which the log takes ownership of
 * @param faults reports fatal storage errors
 * @param scheduler runs ticks and snapshots; closed by the caller
 * @param onFatal see {@code DurableStoreOptions.onFatal}
 */
record LogSpec(
    GroupSettings group,
    @Nullable NodePlace place,
    NodeStorage storage,
    FaultRelay faults,
    Durability durability,
    LogSettings settings,
    PeerLink link,
    ConsensusGroup.Opener opener,
    Scheduler scheduler,
    StorageListener listener,
    Consumer<? super Throwable> onFatal) {
  /**
 * Returns whether this is a cluster node.
 */
  boolean hasPeers() {
    return place != null;
  }

/** Returns a member's configured name, for messages. */ String nameOf(Member member) { return place == null ? member.toString() : place.book().nameOf(member.endpoint()); }

/** Describes this node for messages. */ String description() { return place == null ? "standalone node" : "node " + nameOf(group.self()); }
}
