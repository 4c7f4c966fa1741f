/** The interface to consensus, and a standalone group that needs no SOFAJRaft. */
@NullMarked
package io.holdfast.raft.internal.engine;

import org.jspecify.annotations.NullMarked;
