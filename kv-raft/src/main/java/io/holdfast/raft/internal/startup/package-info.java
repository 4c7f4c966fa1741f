/** Opens the link to the peers, and decides whether a node starts, joins or is refused. */
@NullMarked
package io.holdfast.raft.internal.startup;

import org.jspecify.annotations.NullMarked;
