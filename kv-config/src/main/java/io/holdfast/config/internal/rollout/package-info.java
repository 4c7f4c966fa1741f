/** Stores staged changes and instance reports. */
@NullMarked
package io.holdfast.config.internal.rollout;

import org.jspecify.annotations.NullMarked;
