/** Queueing and flow control of the lock client. Not API. */
@NullMarked
package io.holdfast.locks.internal;

import org.jspecify.annotations.NullMarked;
