/** Decodes the stored locks of a bucket and finds deadlocks, for the API and for operators. */
@NullMarked
package io.holdfast.locks.internal.inspect;

import org.jspecify.annotations.NullMarked;
