/** Verifies the files of a running node, and examines the data directory of a stopped one. */
@NullMarked
package io.holdfast.raft.internal.storage.check;

import org.jspecify.annotations.NullMarked;
