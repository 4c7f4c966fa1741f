/** Creates and transforms configuration snapshots. */
@NullMarked
package io.holdfast.config.internal.snapshot;

import org.jspecify.annotations.NullMarked;
