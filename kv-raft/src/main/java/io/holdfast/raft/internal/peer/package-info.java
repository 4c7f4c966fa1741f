/** What nodes exchange without a handshake. */
@NullMarked
package io.holdfast.raft.internal.peer;

import org.jspecify.annotations.NullMarked;
