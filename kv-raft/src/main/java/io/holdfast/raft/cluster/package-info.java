/**
 * Cluster bootstrap and membership: node names, addresses and the member list that the leader
 * reconciles with Raft.
 */
@NullMarked
package io.holdfast.raft.cluster;

import org.jspecify.annotations.NullMarked;
