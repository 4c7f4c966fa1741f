/** Turns publishes into writes, and republishes stored entries. */
@NullMarked
package io.holdfast.net.jetstream.internal.publish;

import org.jspecify.annotations.NullMarked;
