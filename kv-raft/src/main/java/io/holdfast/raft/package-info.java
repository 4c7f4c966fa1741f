/**
 * Persistent stores, either standalone or replicated with Raft. Start with {@link
 * io.holdfast.raft.DurableStore}.
 */
@NullMarked
package io.holdfast.raft;

import org.jspecify.annotations.NullMarked;
