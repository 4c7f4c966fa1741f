/** Reads a consumer's entries from its bucket. */
@NullMarked
package io.holdfast.net.server.internal.jetstream.consumer.feed;

import org.jspecify.annotations.NullMarked;
