/**
 * File handling that the log, the vote and the snapshots share: atomic replacement, the fault latch
 * and scrubbing.
 */
@Internal
@NullMarked
package io.holdfast.raft.storage.internal;

import io.holdfast.kv.Internal;
import org.jspecify.annotations.NullMarked;
