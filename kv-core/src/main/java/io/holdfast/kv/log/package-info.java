/** The interface between the state machine and consensus, and an in-memory implementation. */
@Internal
@NullMarked
package io.holdfast.kv.log;

import io.holdfast.kv.Internal;
import org.jspecify.annotations.NullMarked;
