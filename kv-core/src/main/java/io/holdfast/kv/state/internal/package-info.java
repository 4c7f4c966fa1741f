/** Indexes of the state machine. Not API. */
@NullMarked
package io.holdfast.kv.state.internal;

import org.jspecify.annotations.NullMarked;
