/** Applies committed entries, triggers snapshots and compares replica states. */
@NullMarked
package io.holdfast.raft.internal.apply;

import org.jspecify.annotations.NullMarked;
