/** Bucket management through the stream API, and copying from sources. */
@NullMarked
package io.holdfast.net.server.internal.jetstream.stream;

import org.jspecify.annotations.NullMarked;
