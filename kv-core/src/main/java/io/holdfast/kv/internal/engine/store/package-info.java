/** Implements the key/value API on a log and a state machine, for every store in this process. */
@NullMarked
package io.holdfast.kv.internal.engine.store;

import org.jspecify.annotations.NullMarked;
