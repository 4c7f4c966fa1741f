/** Keeps the lock names of ShedLock and Spring Integration apart between applications. */
@NullMarked
package io.holdfast.locks.internal.namespace;

import org.jspecify.annotations.NullMarked;
