/** Shared parts of peer links, and the set-up of JRaft's messages. */
@NullMarked
package io.holdfast.raft.link.internal;

import org.jspecify.annotations.NullMarked;
