/** Reads a consumer's entries from its bucket. */
@NullMarked
package io.holdfast.net.jetstream.internal.consumer.feed;

import org.jspecify.annotations.NullMarked;
