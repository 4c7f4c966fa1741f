/** Turns publishes into writes, and republishes stored entries. */
@NullMarked
package io.holdfast.net.server.internal.jetstream.publish;

import org.jspecify.annotations.NullMarked;
