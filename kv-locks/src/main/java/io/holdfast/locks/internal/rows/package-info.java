/** Chooses the rows of the fence table for a hold. */
@NullMarked
package io.holdfast.locks.internal.rows;

import org.jspecify.annotations.NullMarked;
