/** Log and snapshot access that the JRaft adapters and the standalone group share. */
@Internal
@NullMarked
package io.holdfast.raft.engine.internal;

import io.holdfast.kv.Internal;
import org.jspecify.annotations.NullMarked;
