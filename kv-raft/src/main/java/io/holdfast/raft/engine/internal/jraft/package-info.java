/**
 * Implementations of JRaft's storage, state machine and request interfaces, and snapshot transfer.
 */
@NullMarked
package io.holdfast.raft.engine.internal.jraft;

import org.jspecify.annotations.NullMarked;
