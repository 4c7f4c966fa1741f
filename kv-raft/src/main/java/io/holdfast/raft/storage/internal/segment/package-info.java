/** The segment files of the log: their frames, allocation, index, recovery and verification. */
@Internal
@NullMarked
package io.holdfast.raft.storage.internal.segment;

import io.holdfast.kv.Internal;
import org.jspecify.annotations.NullMarked;
