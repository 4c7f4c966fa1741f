/** Decodes and validates snapshots as typed values and records. */
@NullMarked
package io.holdfast.config.internal.binding;

import org.jspecify.annotations.NullMarked;
