/**
 * Helpers that pass the token of a {@link io.holdfast.locks.Hold} to a resource and reject stale
 * tokens there.
 *
 * <p>Only a check that is atomic with the write protects data. An earlier check, such as a servlet
 * filter, only saves work.
 */
@NullMarked
package io.holdfast.locks.fencing;

import org.jspecify.annotations.NullMarked;
