/**
 * File handling that the log, the vote and the snapshots share: atomic replacement, the fault latch
 * and scrubbing.
 */
@NullMarked
package io.holdfast.raft.storage.internal;

import org.jspecify.annotations.NullMarked;
