/** Log and snapshot access that the JRaft adapters and the standalone group share. */
@NullMarked
package io.holdfast.raft.engine.internal;

import org.jspecify.annotations.NullMarked;
