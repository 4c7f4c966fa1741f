/** Connects storage, consensus, writes and membership within one node. */
@NullMarked
package io.holdfast.raft.internal.node;

import org.jspecify.annotations.NullMarked;
