/** Leader election. Start with {@link io.holdfast.election.Elections}. */
@NullMarked
package io.holdfast.election;

import org.jspecify.annotations.NullMarked;
