/** Client-side queueing and flow control. */
@NullMarked
package io.holdfast.locks.internal.flow;

import org.jspecify.annotations.NullMarked;
