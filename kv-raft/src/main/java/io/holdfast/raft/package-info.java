/**
 * Restores and recovers data directories ({@link io.holdfast.raft.Recovery}), and names the
 * certificates of a cluster's nodes.
 */
@NullMarked
package io.holdfast.raft;

import org.jspecify.annotations.NullMarked;
