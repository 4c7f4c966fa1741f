/** The transport between cluster nodes, which replaces JRaft's default RPC layer. */
@NullMarked
package io.holdfast.raft.internal.link;

import org.jspecify.annotations.NullMarked;
