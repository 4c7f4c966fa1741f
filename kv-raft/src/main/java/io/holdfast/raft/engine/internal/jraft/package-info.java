/**
 * Implementations of JRaft's storage, state machine and request interfaces, and snapshot transfer.
 */
@Internal
@NullMarked
package io.holdfast.raft.engine.internal.jraft;

import io.holdfast.kv.Internal;
import org.jspecify.annotations.NullMarked;
