/** Linearizable reads through batched Raft ReadIndex rounds. */
@NullMarked
package io.holdfast.raft.internal.read;

import org.jspecify.annotations.NullMarked;
