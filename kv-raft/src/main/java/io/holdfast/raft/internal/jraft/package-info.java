/** JVM-wide JRaft settings that both the transport and the engine need. */
@NullMarked
package io.holdfast.raft.internal.jraft;

import org.jspecify.annotations.NullMarked;
