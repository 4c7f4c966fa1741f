/**
 * The life cycle common to all lock types: {@code Acquirer}, {@code Acquisition}, {@code
 * QueuedAttempt}, {@code HeldLock} and {@code Release}.
 */
@NullMarked
package io.holdfast.locks.internal.hold;

import org.jspecify.annotations.NullMarked;
