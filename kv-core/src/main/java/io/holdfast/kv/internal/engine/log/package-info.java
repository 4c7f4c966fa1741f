/** The interface between the state machine and consensus, and an in-memory implementation. */
@NullMarked
package io.holdfast.kv.internal.engine.log;

import org.jspecify.annotations.NullMarked;
