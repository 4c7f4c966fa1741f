/** Shared parts of peer links. */
@NullMarked
package io.holdfast.raft.link.internal;

import org.jspecify.annotations.NullMarked;
