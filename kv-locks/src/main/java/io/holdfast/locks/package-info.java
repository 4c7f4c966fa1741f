/**
 * Distributed mutexes, read-write locks, semaphores, latches and barriers. Start with {@link
 * io.holdfast.locks.Locks}.
 *
 * <p>See {@code docs/guide/locks.md} for usage and {@code docs/contributing/architecture.md} for
 * the implementation.
 */
@NullMarked
package io.holdfast.locks;

import org.jspecify.annotations.NullMarked;
