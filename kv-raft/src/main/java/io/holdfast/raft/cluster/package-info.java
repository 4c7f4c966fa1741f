/**
 * Cluster bootstrap and membership: node names, addresses and the member list that the leader
 * reconciles with Raft.
 */
@Internal
@NullMarked
package io.holdfast.raft.cluster;

import io.holdfast.kv.Internal;
import org.jspecify.annotations.NullMarked;
