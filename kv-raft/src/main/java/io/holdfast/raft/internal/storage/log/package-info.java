/** The segmented log: its frames, allocation, index, recovery and verification. */
@NullMarked
package io.holdfast.raft.internal.storage.log;

import org.jspecify.annotations.NullMarked;
