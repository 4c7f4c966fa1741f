/** The segment files of the log: their frames, allocation, index, recovery and verification. */
@NullMarked
package io.holdfast.raft.storage.internal.segment;

import org.jspecify.annotations.NullMarked;
