package io.holdfast.raft.internal.node;

import io.holdfast.raft.internal.cluster.ClusterNode;
import io.holdfast.raft.internal.link.NettyLink;

/**
 * Where a cluster node listens for its peers.
 *
 * @param self the node at its configured address, which the member list may not have
 */
public record PeerPort(ClusterNode self, NettyLink link) {}
