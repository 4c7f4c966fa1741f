/**
 * Mutexes and multi-locks. {@code MutexAttempt} acquires on Holdfast, and {@code PlainAttempt} on
 * plain NATS.
 */
@NullMarked
package io.holdfast.locks.internal.mutex;

import org.jspecify.annotations.NullMarked;
