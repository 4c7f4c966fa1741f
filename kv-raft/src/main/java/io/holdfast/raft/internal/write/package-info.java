/**
 * The write path, entered through {@code WritePath}. {@code Batcher} admits and batches commands.
 * On the leader, {@code Proposer} appends them; on a follower, {@code Forwarder} sends them to the
 * leader's {@code ForwardedWriteHandler}. Commands complete when the originating node applies them.
 */
@NullMarked
package io.holdfast.raft.internal.write;

import org.jspecify.annotations.NullMarked;
