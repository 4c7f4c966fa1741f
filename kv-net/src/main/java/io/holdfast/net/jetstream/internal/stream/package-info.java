/** Bucket management through the stream API, and copying from sources. */
@NullMarked
package io.holdfast.net.jetstream.internal.stream;

import org.jspecify.annotations.NullMarked;
