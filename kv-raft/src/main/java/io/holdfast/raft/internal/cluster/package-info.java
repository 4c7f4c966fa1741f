/**
 * Cluster bootstrap and membership: node names, addresses and the member list that the leader
 * reconciles with Raft.
 */
@NullMarked
package io.holdfast.raft.internal.cluster;

import org.jspecify.annotations.NullMarked;
