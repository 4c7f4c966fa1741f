/** The transport between cluster nodes, which replaces JRaft's default RPC layer. */
@Internal
@NullMarked
package io.holdfast.raft.link;

import io.holdfast.kv.Internal;
import org.jspecify.annotations.NullMarked;
