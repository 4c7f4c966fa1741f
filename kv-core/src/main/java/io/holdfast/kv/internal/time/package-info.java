/** Backoff, repetition and other helpers on a {@code Scheduler} or {@code Clock}. */
@NullMarked
package io.holdfast.kv.internal.time;

import org.jspecify.annotations.NullMarked;
