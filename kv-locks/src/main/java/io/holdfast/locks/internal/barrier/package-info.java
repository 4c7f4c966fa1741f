/** Latches and barriers. */
@NullMarked
package io.holdfast.locks.internal.barrier;

import org.jspecify.annotations.NullMarked;
